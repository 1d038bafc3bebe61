package io.ashlar.dataplane.store.log.state;

import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What the threads that submit know of each mirror on the device. Any thread. */
public final class PendingByMirror {

    /** One for each mirror that was ever asked for, so a change counts before there is a mirror. */
    private final ConcurrentHashMap<MirrorId, PendingChanges> pendingByMirror =
            new ConcurrentHashMap<>();

    /**
     * Counts a change as under way until it is answered; returns who is to be answered. By the
     * thread that submits, before the device's thread can see it.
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
                    StoreRequest.Survey _,
                    StoreRequest.ReadAsOf _,
                    StoreRequest.SurveyAsOf _,
                    StoreRequest.ListSince _,
                    StoreRequest.ListCuts _,
                    StoreRequest.KeepSnapshots _,
                    StoreRequest.ReadImage _,
                    StoreRequest.ReadTail _ ->
                    reply;
        };
    }

    /** There is such a mirror now; on the device's thread. */
    public void added(MirrorState mirror) {
        of(mirror.row.id()).mirror(mirror);
    }

    /** There is no such mirror any more; on the device's thread. */
    public void removed(MirrorId mirror) {
        of(mirror).mirror(null);
    }

    private PendingChanges of(MirrorId mirror) {
        return pendingByMirror.computeIfAbsent(mirror, id -> new PendingChanges());
    }

    /** The lane of a mirror that was asked for before. */
    public @Nullable PendingChanges known(MirrorId mirror) {
        return pendingByMirror.get(mirror);
    }

    /** Returns once nobody is in a lane who entered before. */
    public void awaitEmpty() {
        for (PendingChanges pending : pendingByMirror.values()) {
            while (pending.hasReaders()) {
                Thread.onSpinWait(); // they wait for nothing
            }
        }
    }
}
