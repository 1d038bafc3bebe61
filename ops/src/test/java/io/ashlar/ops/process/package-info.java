/**
 * Integration tests with real processes: a cluster started by {@code ops/local-cluster},
 * third-party NBD clients, and kill -9. They poll for conditions with a deadline instead of
 * sleeping for a fixed time.
 */
@NullMarked
package io.ashlar.ops.process;

import org.jspecify.annotations.NullMarked;
