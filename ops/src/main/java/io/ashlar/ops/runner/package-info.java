/**
 * The runner, a daemon that executes the scheduled backup jobs that the metadata leader assigns to
 * it. All state of a job is in the mapping tables and the backup store, so a runner keeps nothing
 * on disk and may be killed at any time.
 *
 * <p>{@code Runner} lists the kinds of tasks. {@code BackupRuns}, {@code Drills} and {@code
 * Sources} find them, and {@code BackupJob}, {@code DrillJob} and {@code SourceJob} perform one
 * each.
 */
@NullMarked
package io.ashlar.ops.runner;

import org.jspecify.annotations.NullMarked;
