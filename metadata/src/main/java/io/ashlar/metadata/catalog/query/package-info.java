/**
 * Builds the answers to queries: lists of volumes, mirrors, snapshots and jobs.
 *
 * <p>Nothing here writes to the tables.
 */
@Internal
@NullMarked
package io.ashlar.metadata.catalog.query;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
