/** The API's routes for the machines that use volumes. */
@NullMarked
package io.ashlar.ops.host.api;

import org.jspecify.annotations.NullMarked;
