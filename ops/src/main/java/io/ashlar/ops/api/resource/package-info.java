/**
 * The routes of the management API, one class for each kind of resource, with the records of their
 * JSON bodies. Released routes and fields never change; only add.
 */
@NullMarked
package io.ashlar.ops.api.resource;

import org.jspecify.annotations.NullMarked;
