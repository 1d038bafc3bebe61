package io.ashlar.dataplane.forward;

import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.volume.Admission;
import io.ashlar.dataplane.volume.AttachedVolume;

/**
 * A route to a volume's coordinator, valid for at most one epoch. The coordinator either runs on
 * this server, or is reached through one forwarding session with the lease holder.
 *
 * @param volume the attachment that serves requests until the route is lost; requests that are
 *     unanswered at that time get no reply
 * @param server the server that runs the coordinator
 * @param epoch the coordinator's epoch
 * @param losses how many times an extent of the volume may have lost unflushed writes when a new
 *     coordinator took it over; see {@code ForwardReply.Opened}
 * @param untold whether a new client must be told that unflushed writes were lost
 * @param admission the clients that may use the volume in this epoch
 * @param paths the claims of multipath hosts
 */
public record Route(
        AttachedVolume volume,
        ServerId server,
        long epoch,
        long losses,
        boolean untold,
        Admission admission,
        PathRegistry paths) {}
