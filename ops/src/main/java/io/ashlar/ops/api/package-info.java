/**
 * The management API, {@code ashlar api}. An instance keeps no state: tokens, idempotency keys and
 * jobs are in the mapping tables, so any instance can answer any request.
 *
 * <p>This package assembles the server and authenticates requests. Below it, {@code resource}
 * defines the routes, {@code route} binds and describes them, and {@code http} is the transport.
 * The operations themselves are the actions in each subject's package.
 */
@NullMarked
package io.ashlar.ops.api;

import org.jspecify.annotations.NullMarked;
