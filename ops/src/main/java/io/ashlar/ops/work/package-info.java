/**
 * Runs background work: backups, restore drills, external sources, replication, API jobs and the
 * restores of claims. Each is a {@code Task}, and a {@code Worker} runs the tasks of one kind. A
 * {@code Poller} finds and claims tasks in the mapping tables, through a {@code TaskKind}. A task
 * that a user has requested is submitted instead. Each kind has its own table.
 */
@NullMarked
package io.ashlar.ops.work;

import org.jspecify.annotations.NullMarked;
