package io.ashlar.dataplane.store.log;

import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import java.util.function.Consumer;

/** A request that a device has accepted and not yet processed. */
record QueuedRequest(MirrorId mirror, StoreRequest request, Consumer<StoreAnswer> reply) {}
