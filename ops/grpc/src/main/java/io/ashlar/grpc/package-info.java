/**
 * The gRPC server of the CSI driver, on a Unix domain socket. This module also generates the
 * messages of the CSI specification.
 */
@NullMarked
package io.ashlar.grpc;

import org.jspecify.annotations.NullMarked;
