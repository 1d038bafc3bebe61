/**
 * Validates commands and turns them into events, on the leader only.
 *
 * <p>All policy decisions are made here: limits, placement and error messages. The policy may
 * differ between versions, because the log carries only the resulting events. Nothing here writes
 * to the tables.
 */
@NullMarked
package io.ashlar.metadata.catalog.plan;

import org.jspecify.annotations.NullMarked;
