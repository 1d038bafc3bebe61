/** Opens a server's devices, brings them into service, and scrubs them. */
@Internal
@NullMarked
package io.ashlar.dataplane.server.device;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
