/**
 * A server's session with the metadata group: heartbeats, reports, the shards' requests, and the
 * periodic tasks that send them.
 */
@Internal
@NullMarked
package io.ashlar.dataplane.server.control;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
