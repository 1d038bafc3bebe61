/**
 * Disk image files. {@code volume import} and {@code volume export} run qemu-img against a volume's
 * NBD export. {@code device export} reads mirrors directly from a device that no server has open,
 * and so works without a cluster.
 */
@NullMarked
package io.ashlar.ops.volume.image;

import org.jspecify.annotations.NullMarked;
