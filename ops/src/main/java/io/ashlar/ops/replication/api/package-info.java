/** The API's routes for replication to another cluster. */
@NullMarked
package io.ashlar.ops.replication.api;

import org.jspecify.annotations.NullMarked;
