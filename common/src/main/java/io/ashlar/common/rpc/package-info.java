/**
 * Interfaces for gRPC calls between processes on one machine. The implementation is loaded as a
 * service, so that only its module depends on the gRPC libraries.
 */
@NullMarked
package io.ashlar.common.rpc;

import org.jspecify.annotations.NullMarked;
