/**
 * The log-structured device store. A device has one append-only, checksummed log, and for each
 * mirror a block map that locates the mirror's blocks in the log. device-format.md describes the
 * files.
 *
 * <p>{@link LogStore} is the public entry point. {@code Recovery} opens a device, {@code
 * DeviceCore} processes its requests, and {@code DeviceThread} provides the threads on which that
 * happens.
 *
 * <p>The subpackages are internal. Each may depend only on those that precede it in this list:
 * {@code task}, {@code format}, {@code state}, {@code write}, {@code read}, {@code gc}.
 */
@NullMarked
package io.ashlar.dataplane.store.log;

import org.jspecify.annotations.NullMarked;
