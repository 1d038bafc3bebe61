/**
 * Assembles the storage server from devices, shards, links to other servers and the NBD front end,
 * and maintains its session with the metadata group.
 *
 * <p>Most of this package is blocking code that runs in periodic tasks or on virtual threads. The
 * I/O path is in {@code shard}.
 */
@NullMarked
package io.ashlar.dataplane.server;

import org.jspecify.annotations.NullMarked;
