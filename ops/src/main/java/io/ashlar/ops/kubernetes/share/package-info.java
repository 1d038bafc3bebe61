/**
 * Runs one NFS server for each ReadWriteMany file system that is published to a node. The server is
 * a pod that uses the volume as any other pod would. All state is in Kubernetes objects, so every
 * step can be repeated after a restart.
 */
@NullMarked
package io.ashlar.ops.kubernetes.share;

import org.jspecify.annotations.NullMarked;
