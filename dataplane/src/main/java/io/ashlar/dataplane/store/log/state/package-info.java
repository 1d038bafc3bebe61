/**
 * The in-memory state of an open device: its mirrors, their block maps, the old block versions that
 * snapshots need, and the usage of each log segment.
 *
 * <p>Only the device thread changes this state. Fast-path reads look at block maps from other
 * threads, and validate what they saw with {@link MapSeqLock}.
 */
@Internal
@NullMarked
package io.ashlar.dataplane.store.log.state;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
