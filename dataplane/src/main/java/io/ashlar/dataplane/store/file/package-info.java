/**
 * The device store's interface to the operating system: files, locks, preallocation, non-blocking
 * reads from the page cache, and direct I/O.
 *
 * <p>Only the log store uses this package. Tests replace {@link DeviceFiles} to inject faults and
 * simulate crashes.
 */
@NullMarked
package io.ashlar.dataplane.store.file;

import org.jspecify.annotations.NullMarked;
