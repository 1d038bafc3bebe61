/**
 * The logic of the metadata group: it plans commands into events, applies events to the tables,
 * answers queries, and decides the leader's periodic work. It uses no Ratis, RocksDB, network,
 * threads, clocks or randomness.
 *
 * <p>This package has the entry points. The subpackages {@code plan}, {@code apply} and {@code
 * query} do the work, and share the checks in {@code rules}. {@link
 * io.ashlar.metadata.catalog.Catalog} combines all of it in one process.
 */
@NullMarked
package io.ashlar.metadata.catalog;

import org.jspecify.annotations.NullMarked;
