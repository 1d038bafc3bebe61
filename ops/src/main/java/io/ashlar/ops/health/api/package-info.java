/** The API's routes for health, events and notifications. */
@NullMarked
package io.ashlar.ops.health.api;

import org.jspecify.annotations.NullMarked;
