/**
 * Serves the file system of a shared volume with NFS-Ganesha. It has the process that runs Ganesha,
 * and the formats that this process shares with the controller and the node plugins.
 */
@Internal
@NullMarked
package io.ashlar.ops.csi.nfs;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
