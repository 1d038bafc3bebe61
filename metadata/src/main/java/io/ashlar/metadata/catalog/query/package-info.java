/**
 * Builds the answers to queries: lists of volumes, mirrors, snapshots and jobs.
 *
 * <p>Nothing here writes to the tables.
 */
@NullMarked
package io.ashlar.metadata.catalog.query;

import org.jspecify.annotations.NullMarked;
