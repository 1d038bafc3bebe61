package io.ashlar.dataplane.store.log;

import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.store.DeviceStore;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import java.util.concurrent.CompletableFuture;

/** Submits requests to a device, and blocks for each reply. */
record BlockingClient(DeviceStore store) implements DeviceClient {

    @Override
    public StoreAnswer settle(MirrorId mirror, StoreRequest request) {
        return submit(mirror, request).join();
    }

    /** Submits a request without waiting. */
    CompletableFuture<StoreAnswer> submit(MirrorId mirror, StoreRequest request) {
        CompletableFuture<StoreAnswer> answer = new CompletableFuture<>();
        store.submit(mirror, request, answer::complete);
        return answer;
    }
}
