/** How a gRPC call fails. */
@NullMarked
package io.ashlar.common.rpc;

import org.jspecify.annotations.NullMarked;
