/** The API's routes for snapshots. */
@NullMarked
package io.ashlar.ops.snapshot.api;

import org.jspecify.annotations.NullMarked;
