/**
 * The relay of a host: one process for all its volumes (nbd.md, "The relay"). It takes a volume for
 * each program that opens one at its socket, and keeps the block devices of {@code ashlar mount}
 * connected. Its state is a file for each, from which its next process continues.
 */
@NullMarked
package io.ashlar.ops.host.relay;

import org.jspecify.annotations.NullMarked;
