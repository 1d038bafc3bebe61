package io.ashlar.dataplane.server.attach;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.time.Timeouts;
import io.ashlar.dataplane.shard.Placements;
import io.ashlar.dataplane.shard.Shard;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Reads a volume's metadata for a client that wants to attach it. If this server already
 * coordinates the volume, or forwards its I/O, the lookup succeeds even while the metadata group is
 * unavailable (protocol.md, guarantee P9). Thread-safe; replies arrive on any thread.
 *
 * @param <K> what clients identify a volume by
 */
public final class VolumeLookup<K> {

    /** How long to wait for the metadata group before using the cached volume. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** The interval of {@link #expire}. */
    public static final Duration EXPIRY_INTERVAL =
            Timeouts.configured("volume-rows", Duration.ofSeconds(15));

    /** Together, these checks take longer than an attachment or a failover. */
    private static final int MAX_UNUSED_CHECKS = 4;

    /** A view, and the number of consecutive checks that found its volume out of use. */
    private record Cached(VolumeView view, Optional<UUID> namespace, AtomicInteger unusedChecks) {}

    /**
     * The result of a lookup.
     *
     * @param current whether the metadata group has just answered. If not, the view is cached, and
     *     has the newest publications and names that this server knows
     * @param namespace the NVMe UUID that was cached with the view
     */
    record Found(VolumeView view, boolean current, Optional<UUID> namespace) {}

    private final Function<Query, Answer> metadata;
    private final Placements placements;
    private final Map<K, Cached> attachedBefore = new ConcurrentHashMap<>();

    VolumeLookup(Function<Query, Answer> metadata, Placements placements) {
        this.metadata = metadata;
        this.placements = placements;
    }

    /** Caches a volume that a client attaches. */
    void remember(K key, VolumeView view, Optional<UUID> namespace) {
        attachedBefore.compute(
                key,
                (_, before) ->
                        new Cached(
                                before == null ? view : toCache(before.view(), view),
                                namespace,
                                new AtomicInteger()));
    }

    /** Forgets the volumes that this server has neither coordinated nor forwarded for a while. */
    void expire() {
        attachedBefore.forEach((key, cached) -> {
            VolumeId volume = cached.view().volume().id();
            Shard shard = placements.of(volume);
            shard.execute(() -> {
                if (shard.leases().reaches(volume)) {
                    cached.unusedChecks().set(0);
                } else if (cached.unusedChecks().incrementAndGet() >= MAX_UNUSED_CHECKS) {
                    attachedBefore.remove(key, cached);
                }
            });
        });
    }

    /**
     * Returns the view to cache after an attach. An older list of publications must not replace a
     * newer one: it would refuse valid clients.
     */
    public static VolumeView toCache(VolumeView before, VolumeView next) {
        boolean older =
                next.volume().id().equals(before.volume().id())
                        && next.volume().publications().changes()
                                < before.volume().publications().changes();
        return older ? before : next;
    }

    /** Runs a query for one volume, and falls back to the volume that is cached for the key. */
    void find(K key, Query query, Reply<Found> reply) {
        find(key, query, _ -> true, reply);
    }

    /** Like {@link #find(Object, Query, Reply)}, but falls back only to a view that suffices. */
    void find(K key, Query query, Predicate<VolumeView> suffices, Reply<Found> reply) {
        Cached cached = attachedBefore.get(key);
        if (cached == null) {
            findCurrent(key, query, reply);
            return;
        }
        VolumeView before = cached.view();
        Shard shard = placements.of(before.volume().id());
        shard.execute(() -> {
            VolumeView known = updated(before, shard);
            if (shard.leases().reaches(before.volume().id()) && suffices.test(known)) {
                findUnlessReplaced(key, query, new Found(known, false, cached.namespace()), reply);
            } else {
                findCurrent(key, query, reply);
            }
        });
    }

    /** Queries the group first, because the volume may have been deleted and recreated. */
    private void findUnlessReplaced(K key, Query query, Found cached, Reply<Found> reply) {
        CompletableFuture<Answer> lookup = new CompletableFuture<>();
        ask(query, lookup::complete);
        Answer none = new Answer.Rejected(ErrorCode.UNAVAILABLE, "no answer in time");
        var _ =
                lookup.completeOnTimeout(none, TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                        .thenAccept(answer -> {
                            if (Rejections.is(answer, ErrorCode.UNAVAILABLE)) {
                                reply.done(cached);
                            } else {
                                answered(key, answer, reply);
                            }
                        });
    }

    /**
     * Gives a cached view the newest publications and names, and omits the snapshots that may have
     * been replaced. Runs on the shard's loop.
     */
    private static VolumeView updated(VolumeView view, Shard shard) {
        Publications cached = view.volume().publications();
        Publications newest =
                shard.leases()
                        .publications(view.volume().id())
                        .filter(served -> served.changes() > cached.changes())
                        .orElse(cached);
        return with(
                view,
                shard.leases().withNewestNames(view.volume()).withPublications(newest),
                view.snapshots().stream().filter(shard.leases()::keepsName).toList());
    }

    /** Returns a copy of a cached view with these publications. */
    public static VolumeView with(VolumeView view, Publications publications) {
        return with(view, view.volume().withPublications(publications), view.snapshots());
    }

    private static VolumeView with(VolumeView view, VolumeRow row, List<SnapshotRow> snapshots) {
        return new VolumeView(
                row,
                view.extents(),
                view.locations(),
                view.servers(),
                snapshots,
                view.originCuts(),
                false);
    }

    /** Runs a query for one volume, and waits for the metadata group. */
    private void findCurrent(K key, Query query, Reply<Found> reply) {
        ask(query, answer -> answered(key, answer, reply));
    }

    private void answered(K key, Answer answer, Reply<Found> reply) {
        if (answer instanceof Answer.Volume found) {
            reply.done(new Found(found.view(), true, Optional.empty()));
            return;
        }
        if (answer instanceof Answer.Rejected rejected) {
            if (rejected.code() == ErrorCode.NOT_FOUND) {
                attachedBefore.remove(key);
            }
            reply.failed(rejected.code(), rejected.message());
        } else {
            reply.failed(ErrorCode.UNAVAILABLE, "the metadata group answered " + answer);
        }
    }

    private void ask(Query query, Consumer<Answer> use) {
        Background.call(
                () -> metadata.apply(query),
                Reply.of(use, (code, message) -> use.accept(new Answer.Rejected(code, message))));
    }
}
