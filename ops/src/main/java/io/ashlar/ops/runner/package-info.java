/**
 * The daemon that runs the jobs which the metadata leader assigns to it: scheduled backups. All
 * state of a job is in the mapping tables and the backup store, so a runner keeps nothing on disk
 * and may be killed at any time. {@code Runner} is the shell with threads; {@code RunnerSession}
 * follows the assignments; {@code BackupJob} is one run.
 */
@NullMarked
package io.ashlar.ops.runner;

import org.jspecify.annotations.NullMarked;
