package io.ashlar.dataplane.lease;

import io.ashlar.common.crypt.BlockCipher;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.coordinator.Liveness;
import io.ashlar.dataplane.forward.Forwarder;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.metadata.model.Origin;
import io.netty.channel.EventLoop;

/** The event loop, clock and network that {@link Leases} uses. Called on that loop. */
public interface LeasePort extends Forwarder.Wire {

    /** Returns the loop that runs tasks and timers. */
    EventLoop loop();

    /** The monotonic clock, in nanoseconds. */
    long now();

    /**
     * Returns the record of when the event loop last heard from each server, and of when the loop
     * itself was paused.
     */
    Liveness liveness();

    /** Whether the link to another server is up. */
    boolean up(ServerId server);

    /** Sends to a mirror on any server, in order. The message is dropped if the link is down. */
    void send(ServerId server, ToMirror message);

    /** Opens a clone's origin snapshot, whose blocks it returns as that cipher stores them. */
    OriginSource open(Origin origin, BlockCipher cipher);
}
