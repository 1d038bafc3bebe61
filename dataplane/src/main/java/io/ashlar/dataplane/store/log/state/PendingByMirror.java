package io.ashlar.dataplane.store.log.state;

import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds a {@link PendingChanges} for each mirror on a device. Reads that bypass the device thread
 * use it to find their mirror, and to check for changes in flight. Thread-safe.
 */
public final class PendingByMirror {

    /** Entries can exist before their mirror, so that its creation is counted. */
    private final ConcurrentHashMap<MirrorId, PendingChanges> pendingByMirror =
            new ConcurrentHashMap<>();

    /** The dropped mirrors that still have an entry. Used on the device thread. */
    private final Set<MirrorId> dropped = new HashSet<>();

    /**
     * Counts a modifying request as in flight, and returns a wrapped reply that ends the count. The
     * submitting thread must call this before the device thread can see the request.
     */
    public Consumer<StoreAnswer> counted(
            MirrorId mirror, StoreRequest request, Consumer<StoreAnswer> reply) {
        return switch (request) {
            case StoreRequest.Append(var record) -> of(mirror).counted(record, reply);
            case StoreRequest.Create _, StoreRequest.Drop _ -> of(mirror).counted(reply);
            case StoreRequest.Persist _,
                    StoreRequest.Sync _,
                    StoreRequest.Read _,
                    StoreRequest.Verify _,
                    StoreRequest.ListChanged _,
                    StoreRequest.ListRuns _,
                    StoreRequest.ReadAsOf _,
                    StoreRequest.ListCuts _,
                    StoreRequest.KeepSnapshots _,
                    StoreRequest.ReadImage _,
                    StoreRequest.ListZeros _,
                    StoreRequest.ReadTail _ ->
                    reply;
        };
    }

    /** Publishes a new mirror to fast-path readers. Runs on the device thread. */
    public void added(MirrorState mirror) {
        dropped.remove(mirror.row.id());
        of(mirror.row.id()).mirror(mirror);
    }

    /** Hides a dropped mirror from fast-path readers. Runs on the device thread. */
    public void removed(MirrorId mirror) {
        of(mirror).mirror(null);
        dropped.add(mirror);
    }

    /**
     * Removes the unused entries of dropped mirrors. A change that is counted in a removed entry
     * finds no mirror, or creates an empty one. Runs on the device thread.
     */
    public void forgetDropped() {
        for (MirrorId mirror : List.copyOf(dropped)) {
            if (of(mirror).unused()) {
                pendingByMirror.remove(mirror);
                dropped.remove(mirror);
            }
        }
    }

    private PendingChanges of(MirrorId mirror) {
        return pendingByMirror.computeIfAbsent(mirror, id -> new PendingChanges());
    }

    /** Returns a mirror's entry, or null if the device does not know the mirror. */
    public @Nullable PendingChanges known(MirrorId mirror) {
        return pendingByMirror.get(mirror);
    }

    /** Spins until all fast-path readers that had entered have left. */
    public void awaitEmpty() {
        for (PendingChanges pending : pendingByMirror.values()) {
            while (pending.hasReaders()) {
                Thread.onSpinWait(); // readers never block
            }
        }
    }
}
