/**
 * Decides what the cluster gives up when a device runs out of space.
 *
 * <p>{@code SpaceOrder} has the order and all its conditions, as a pure function of the tables and
 * the servers' reports. The other classes find what a device stores, and what deleting it frees.
 */
@NullMarked
package io.ashlar.metadata.catalog.space;

import org.jspecify.annotations.NullMarked;
