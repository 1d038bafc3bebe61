/**
 * The leader's periodic tasks, which read the tables and return commands. Those that are frozen
 * public types, such as {@code Repairs} and {@code Schedules}, are in the parent package.
 */
@NullMarked
package io.ashlar.metadata.catalog.periodic;

import org.jspecify.annotations.NullMarked;
