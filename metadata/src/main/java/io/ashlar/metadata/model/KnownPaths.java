package io.ashlar.metadata.model;

import io.ashlar.common.id.ServerId;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * What the leader has learned about the connections of NVMe hosts. The collections are not copied,
 * and never change.
 *
 * @param connections all connections of each live server whose reports are complete and recent
 * @param lost the hosts that had their last path on a server when its session ended, and have not
 *     connected since
 * @param overdue the paths that have been absent for longer than {@link #GRACE_PERIOD}
 */
public record KnownPaths(
        Map<ServerId, Map<HostSubsystem, NvmeConnection>> connections,
        Map<HostSubsystem, ServerId> lost,
        Set<Route> overdue) {

    /** How long a host may take to connect a path. Linux tries to reconnect every 10 s. */
    public static final Duration GRACE_PERIOD = Duration.ofSeconds(30);

    /** The knowledge of a new leader. */
    public static final KnownPaths NONE = new KnownPaths(Map.of(), Map.of(), Set.of());

    /** Identifies the path of a host to a subsystem through a server. */
    public record Route(HostSubsystem subsystem, ServerId server) {}
}
