/** The settings and schedules of a group's volumes, as a primary sends them to its replica. */
@NullMarked
package io.ashlar.metadata.model.replication.settings;

import org.jspecify.annotations.NullMarked;
