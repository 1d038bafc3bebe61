/** The API's routes for volumes. */
@NullMarked
package io.ashlar.ops.volume.api;

import org.jspecify.annotations.NullMarked;
