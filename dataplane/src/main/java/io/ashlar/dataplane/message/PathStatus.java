package io.ashlar.dataplane.message;

import io.ashlar.dataplane.volume.HostLosses;

/**
 * The lease holder's view of one path of a multipath host.
 *
 * @param claim the number of the path's claim; 0 if it has none
 * @param optimized whether the host should use this path
 * @param losses the combined knowledge of all paths of the host
 */
public record PathStatus(long claim, boolean optimized, HostLosses losses) {}
