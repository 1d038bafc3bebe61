/**
 * The leader's periodic tasks, which read the tables and return commands. {@code Repairs}, {@code
 * Schedules} and {@code JobScheduler} are in the parent package.
 */
@NullMarked
package io.ashlar.metadata.catalog.periodic;

import org.jspecify.annotations.NullMarked;
