/** Describes changes as the cluster events that {@code ashlar events} lists. */
@NullMarked
package io.ashlar.metadata.catalog.history;

import org.jspecify.annotations.NullMarked;
