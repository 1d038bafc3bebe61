/**
 * The HTTP/1.1 transport of the management API, on Netty. It enforces the limits on size, time and
 * connections, and hands each complete request to a virtual thread. It knows no routes or tokens.
 */
@NullMarked
package io.ashlar.ops.api.http;

import org.jspecify.annotations.NullMarked;
