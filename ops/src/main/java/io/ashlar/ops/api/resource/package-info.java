/**
 * The table of the API's routes, and the routes that belong to no subject: jobs, and the relay for
 * commands after {@code ashlar login}.
 */
@NullMarked
package io.ashlar.ops.api.resource;

import org.jspecify.annotations.NullMarked;
