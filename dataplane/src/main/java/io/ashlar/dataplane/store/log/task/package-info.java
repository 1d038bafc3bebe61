/**
 * Scheduling primitives of a device: the device thread's queue, I/O tasks that run on other
 * threads, and long scans that run in steps between requests.
 *
 * <p>This is the lowest layer of the log store. It knows nothing about the disk format.
 */
@NullMarked
package io.ashlar.dataplane.store.log.task;

import org.jspecify.annotations.NullMarked;
