/** The API's routes for backups, rewrites, sources and schedules. */
@NullMarked
package io.ashlar.ops.backup.api;

import org.jspecify.annotations.NullMarked;
