/**
 * Serves the file system of a shared volume with NFS-Ganesha. It has the process that runs Ganesha,
 * and the formats that this process shares with the controller and the node plugins.
 */
@NullMarked
package io.ashlar.ops.kubernetes.nfs;

import org.jspecify.annotations.NullMarked;
