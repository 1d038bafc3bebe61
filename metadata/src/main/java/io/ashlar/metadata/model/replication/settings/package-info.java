/** The settings and schedules of a group's volumes, as a primary sends them to its replica. */
@Internal
@NullMarked
package io.ashlar.metadata.model.replication.settings;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
