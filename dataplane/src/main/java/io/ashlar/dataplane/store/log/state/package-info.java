/**
 * The in-memory state of an open device: its mirrors, their block maps, the old block versions that
 * snapshots need, and the usage of each log segment.
 *
 * <p>Only the device thread changes this state. Short reads look up block maps from other threads,
 * and use {@link MapSeqLock} to check that the map did not change during the lookup.
 */
@NullMarked
package io.ashlar.dataplane.store.log.state;

import org.jspecify.annotations.NullMarked;
