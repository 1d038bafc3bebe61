/**
 * The gRPC transport of the CSI driver, over Unix domain sockets. It is a separate module that is
 * loaded as a service, so no other code depends on the gRPC libraries.
 */
@NullMarked
package io.ashlar.grpc;

import org.jspecify.annotations.NullMarked;
