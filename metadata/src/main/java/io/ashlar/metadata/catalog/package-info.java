/**
 * The logic of the metadata group: it turns commands into events, applies events to the tables,
 * answers queries, and decides the leader's periodic work. It uses no Ratis, RocksDB, network,
 * threads, clocks or randomness.
 *
 * <p>The subpackages {@code plan}, {@code apply} and {@code query} do the work, and share the
 * checks in {@code rules}. {@link io.ashlar.metadata.catalog.Catalog} combines these parts into an
 * in-memory metadata group for the simulator and tests.
 */
@NullMarked
package io.ashlar.metadata.catalog;

import org.jspecify.annotations.NullMarked;
