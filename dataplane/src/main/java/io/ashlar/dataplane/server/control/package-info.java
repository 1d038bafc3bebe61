/**
 * A server's session with the metadata group: heartbeats, reports, the shards' requests, and the
 * periodic tasks that send them.
 */
@NullMarked
package io.ashlar.dataplane.server.control;

import org.jspecify.annotations.NullMarked;
