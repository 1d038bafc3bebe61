/**
 * Declares the routes of the management API. One declaration serves to match a request, to check
 * its parameters and body, and to generate the OpenAPI description, so these cannot disagree.
 */
@NullMarked
package io.ashlar.ops.api.route;

import org.jspecify.annotations.NullMarked;
