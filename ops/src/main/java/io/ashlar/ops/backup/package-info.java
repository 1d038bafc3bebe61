/**
 * The actions that back up, restore and import a cluster's volumes, the schedules of snapshots,
 * backups and restore drills, and their reports. The format of a store is in {@code backup.store}.
 */
@NullMarked
package io.ashlar.ops.backup;

import org.jspecify.annotations.NullMarked;
