/**
 * The parts of the backup feature that need third-party libraries: Zstandard compression and the S3
 * object store.
 */
@NullMarked
package io.ashlar.stores;

import org.jspecify.annotations.NullMarked;
