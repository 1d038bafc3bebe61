/**
 * The runner, a daemon that executes the scheduled backup jobs that the metadata leader assigns to
 * it. All state of a job is in the mapping tables and the backup store, so a runner keeps nothing
 * on disk and may be killed at any time.
 *
 * <p>{@code Runner} starts the daemon and its heartbeat thread. {@code RunnerSession} starts and
 * cancels runs as the leader assigns them. {@code BackupJob} performs one run. {@code DrillSession}
 * claims restore drills, and {@code DrillJob} performs one.
 */
@NullMarked
package io.ashlar.ops.runner;

import org.jspecify.annotations.NullMarked;
