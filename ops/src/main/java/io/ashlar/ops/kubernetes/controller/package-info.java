/** The CSI controller's calls for volumes, snapshots and replication. */
@NullMarked
package io.ashlar.ops.kubernetes.controller;

import org.jspecify.annotations.NullMarked;
