/** Opens a server's devices, brings them into service, and scrubs them. */
@NullMarked
package io.ashlar.dataplane.server.device;

import org.jspecify.annotations.NullMarked;
