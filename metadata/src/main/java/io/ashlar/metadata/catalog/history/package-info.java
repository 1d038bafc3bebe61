/** Describes changes as the cluster events that {@code ashlar events} lists. */
@Internal
@NullMarked
package io.ashlar.metadata.catalog.history;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
