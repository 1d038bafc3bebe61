/**
 * The on-disk structures of a device and their codecs: superblock, device table, checkpoint root,
 * segment headers and log records. device-format.md describes every byte.
 *
 * <p>A change here needs a new format version and a golden file. Devices written by earlier
 * releases must still open.
 */
@NullMarked
package io.ashlar.dataplane.store.log.format;

import org.jspecify.annotations.NullMarked;
