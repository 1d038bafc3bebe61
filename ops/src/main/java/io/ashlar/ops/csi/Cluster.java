package io.ashlar.ops.csi;

import io.ashlar.ops.csi.service.ClusterCalls;

/**
 * The cluster that a {@link Driver} serves. Its methods are declared in a supertype, so that the
 * driver's services do not depend on this package. Those that were released stay frozen there.
 */
public interface Cluster extends ClusterCalls {}
