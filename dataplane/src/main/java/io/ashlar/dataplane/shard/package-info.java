/**
 * Connects the coordinator and mirror state machines to event loops, devices and links.
 *
 * <p>A shard is one event loop with the mirrors and volumes assigned to it. All state of a volume
 * is accessed only on its shard's loop. Devices and the metadata group deliver their results as
 * tasks on that loop.
 */
@NullMarked
package io.ashlar.dataplane.shard;

import org.jspecify.annotations.NullMarked;
