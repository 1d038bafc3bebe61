/**
 * The one model of health: whether a volume can be read and written now, and which failures it
 * would survive. {@code Health} derives the answers from the tables, the servers' reports and the
 * state of the metadata group. Everything that shows health uses its results, and the simulator
 * compares them with what clients get.
 *
 * <p>Nothing here writes to the tables.
 */
@NullMarked
package io.ashlar.metadata.catalog.health;

import org.jspecify.annotations.NullMarked;
