package io.ashlar.dataplane.lease;

import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.coordinator.Liveness;
import io.ashlar.dataplane.forward.Forwarder;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.metadata.model.Origin;
import io.netty.channel.EventLoop;

/** What the leases of one loop need of the world, beside the metadata group. On that loop. */
public interface LeasePort extends Forwarder.Wire {

    /** Runs tasks and timers. */
    EventLoop loop();

    /** The monotonic clock, in nanoseconds. */
    long now();

    /** What the loop knows of other servers and of its own pauses; by default nothing. */
    default Liveness liveness() {
        return new Liveness();
    }

    /** Whether the link to another server is up. */
    boolean up(ServerId server);

    /** Whether the server knows of snapshots and keys; true while there is no link to it. */
    boolean keepsSnapshots(ServerId server);

    /** Sends to a mirror on any server, in order; dropped if the link is down. */
    void send(ServerId server, ToMirror message);

    /** Opens what a clone inherits. */
    OriginSource open(Origin origin);
}
