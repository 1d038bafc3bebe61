/**
 * Declares the routes of the management API. One declaration serves to match a request, to check
 * its parameters and body, and to generate the OpenAPI description, so these cannot disagree.
 */
@Internal
@NullMarked
package io.ashlar.ops.api.route;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
