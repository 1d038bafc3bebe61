/**
 * The log-structured device store. A device has one append-only, checksummed log, and a block map
 * for each mirror that locates its blocks in the log. device-format.md describes the files.
 *
 * <p>{@code DeviceCore} holds the logic without threads, {@code DeviceThread} runs it, and {@link
 * LogStore} is the public entry point. {@code Recovery} opens a device.
 *
 * <p>The subpackages are internal. Each uses only the earlier ones in this order: {@code task},
 * {@code format}, {@code state}, {@code write}, {@code gc}, {@code read}.
 */
@NullMarked
package io.ashlar.dataplane.store.log;

import org.jspecify.annotations.NullMarked;
