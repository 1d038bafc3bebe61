/** The actions that manage the schedules of snapshots, backups and restore drills. */
@Internal
@NullMarked
package io.ashlar.ops.action.schedule;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
