/**
 * The read paths of a device. Every block is verified against its checksum.
 *
 * <p>{@link FastPathReads} serves short reads without the device thread. {@link Reads} looks up all
 * other block reads on the device thread. The remaining classes scan block maps, build page images
 * for resync, and scrub.
 */
@NullMarked
package io.ashlar.dataplane.store.log.read;

import org.jspecify.annotations.NullMarked;
