/**
 * Disaster recovery for the mapping tables: their export format, their comparison with devices, and
 * their reconstruction from devices alone. The decisions, in {@link io.ashlar.ops.tables.Rebuild}
 * and {@code InSyncEstimate}, are pure functions of the device descriptions.
 */
@NullMarked
package io.ashlar.ops.tables;

import org.jspecify.annotations.NullMarked;
