/** The actions that manage the schedules of snapshots, backups and restore drills. */
@NullMarked
package io.ashlar.ops.action.schedule;

import org.jspecify.annotations.NullMarked;
