/**
 * Compares a server's devices with the mapping tables. It detects rollbacks, and deletes what the
 * tables have removed unless a recovery may need it.
 */
@NullMarked
package io.ashlar.dataplane.server.recovery;

import org.jspecify.annotations.NullMarked;
