package io.ashlar.dataplane.server;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.PublishedName;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.dataplane.shard.EarlierSnapshots;
import io.ashlar.dataplane.shard.Placements;
import io.ashlar.dataplane.shard.Shard;
import io.ashlar.dataplane.volume.Admission;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.ExportInfo;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.dataplane.volume.VolumeDirectory;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.VolumePages;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Resolves export names and attaches volumes for the NBD front end. If this server already
 * coordinates a volume, or already forwards its I/O to the lease holder, the volume can be attached
 * even while the metadata group is unavailable (protocol.md, guarantee P9). Thread-safe.
 */
final class VolumeCatalog implements VolumeDirectory {

    /** How long to wait for the metadata group before using the cached volume for a name. */
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(1);

    /** The maximum number of extents that are taken over at the same time. */
    private static final int EXTENTS_AT_ONCE = 160;

    /** Acquiring a lease costs about as much as taking over this many extents. */
    private static final int LEASE_WEIGHT = 4;

    private final MetadataClient client;
    private final Placements placements;
    private final AttachQueue attaching = new AttachQueue(EXTENTS_AT_ONCE, Duration.ofSeconds(1));
    private final Map<String, VolumeView> attachedBefore = new ConcurrentHashMap<>();

    VolumeCatalog(MetadataClient client, Placements placements) {
        this.client = client;
        this.placements = placements;
    }

    @Override
    public void list(Reply<List<ExportInfo>> reply) {
        Thread.startVirtualThread(() -> {
            List<ExportInfo> exports;
            try {
                exports = exports();
            } catch (StorageException e) {
                reply.failed(e.code(), String.valueOf(e.getMessage()));
                return;
            }
            reply.done(exports);
        });
    }

    private List<ExportInfo> exports() {
        List<ExportInfo> exports = new ArrayList<>();
        new VolumePages(this::page)
                .each(
                        false,
                        VolumeSelection.ALL,
                        page -> {
                            page.volumes().stream()
                                    .filter(VolumeCatalog::opensByName)
                                    .map(VolumeCatalog::export)
                                    .forEach(exports::add);
                            return true;
                        });
        return exports;
    }

    private Answer.Volumes page(Query.ListVolumes query) {
        return switch (client.ask(query)) {
            case Answer.Volumes page -> page;
            case Answer.Rejected rejected ->
                    throw new StorageException(rejected.code(), rejected.message());
            case Answer other ->
                    throw new StorageException(
                            ErrorCode.UNAVAILABLE, "the metadata group answered " + other);
        };
    }

    @Override
    public void find(String name, Reply<ExportInfo> reply) {
        SnapshotName.of(name)
                .ifPresentOrElse(
                        wanted ->
                                snapshot(
                                        wanted,
                                        reply,
                                        (view, row) ->
                                                reply.done(EarlierSnapshots.export(view, row))),
                        () -> admitted(name, reply, view -> reply.done(export(name, view))));
    }

    /** Looks up a completed snapshot and its volume. */
    private void snapshot(
            SnapshotName name, Reply<?> reply, BiConsumer<VolumeView, SnapshotRow> use) {
        view(
                new Query.ShowVolume(name.volume(), /* retained= */ true),
                0,
                reply,
                view ->
                        view.namedSnapshots().stream()
                                .filter(row -> row.name().equals(name.snapshot()) && row.taken())
                                .findFirst()
                                .ifPresentOrElse(
                                        row -> use.accept(view, row),
                                        () ->
                                                reply.failed(
                                                        ErrorCode.NOT_FOUND,
                                                        "there is no snapshot '" + name + "'")));
    }

    /**
     * Returns whether a volume can be opened by its plain name, which a volume published to a node
     * cannot. Only such volumes are listed, because clients query each listed export, and some stop
     * at the first refusal.
     */
    private static boolean opensByName(VolumeRow volume) {
        return Admission.of(volume.publications()).admits(0);
    }

    private static ExportInfo export(VolumeRow volume) {
        return new ExportInfo(volume.name(), volume.sizeBytes(), Optional.of(volume.id()));
    }

    private static ExportInfo export(String name, VolumeView view) {
        ExportInfo export = export(view.volume());
        return isReadOnly(name, view) ? export.asReadOnly() : export;
    }

    /**
     * A publication's access never changes, so the result holds for as long as a client is
     * admitted.
     */
    private static boolean isReadOnly(String name, VolumeView view) {
        return view.volume().publications().isReadOnly(publication(name));
    }

    private static Reply<AttachedVolume> restricted(
            String name, VolumeView view, Reply<AttachedVolume> reply) {
        return isReadOnly(name, view)
                ? Reply.then(volume -> reply.done(new ReadOnlyVolume(volume)), reply)
                : reply;
    }

    @Override
    public void attach(String name, Reply<AttachedVolume> frontEnd) {
        Reply<AttachedVolume> reply =
                Reply.then(volume -> frontEnd.done(new SingleReplyVolume(volume)), frontEnd);
        SnapshotName.of(name)
                .ifPresentOrElse(
                        wanted -> snapshot(wanted, reply, (view, row) -> open(view, row, reply)),
                        () ->
                                admitted(
                                        name,
                                        reply,
                                        view -> attach(name, view, restricted(name, view, reply))));
    }

    private static String volume(String name) {
        return PublishedName.of(name).map(PublishedName::volume).orElse(name);
    }

    private static long publication(String name) {
        return PublishedName.of(name).map(PublishedName::number).orElse(0L);
    }

    /**
     * Looks up a volume, and refuses early if it is published to another node. The coordinator
     * makes the authoritative check. A publication that is newer than the list is refused too,
     * because it may be read-only.
     */
    private void admitted(String name, Reply<?> reply, Consumer<VolumeView> use) {
        view(
                new Query.ShowVolume(volume(name)),
                publication(name),
                reply,
                view -> {
                    Publications publications = view.volume().publications();
                    if (Admission.of(publications).refuses(publication(name))) {
                        reply.failed(ErrorCode.HELD, refusal(volume(name), publications));
                    } else if (publication(name) > publications.changes()) {
                        reply.failed(
                                ErrorCode.UNAVAILABLE,
                                "this server knows no publication '%s': it does not exist, or the metadata group is unavailable"
                                        .formatted(name));
                    } else {
                        use.accept(view);
                    }
                });
    }

    private static String refusal(String volume, Publications publications) {
        return publications.rows().isEmpty()
                ? "volume '%s' is not published any more".formatted(volume)
                : "volume '%s' is published to node '%s'; run 'ashlar volume unpublish' to release it"
                        .formatted(volume, publications.rows().getFirst().node());
    }

    private void open(VolumeView view, SnapshotRow snapshot, Reply<AttachedVolume> reply) {
        Shard shard = placements.of(view.volume().id());
        shard.execute(() -> {
            AttachedVolume opened;
            try {
                opened = shard.open(view, snapshot);
            } catch (StorageException e) {
                reply.failed(e.code(), String.valueOf(e.getMessage()));
                return;
            }
            reply.done(opened);
        });
    }

    /**
     * Resolves a name. Falls back to the cached volume if the metadata group is unavailable and the
     * volume is still reachable from here.
     */
    private void view(
            Query.ShowVolume query, long publication, Reply<?> reply, Consumer<VolumeView> use) {
        VolumeView before = attachedBefore.get(query.name());
        if (before == null) {
            askForView(query, reply, use);
            return;
        }
        Shard shard = placements.of(before.volume().id());
        shard.execute(() -> {
            if (shard.reaches(before.volume().id())) {
                viewUnlessReplaced(query, cached(before, publication, shard), reply, use);
            } else {
                askForView(query, reply, use);
            }
        });
    }

    /** Queries the group first, because the volume may have been deleted and recreated. */
    private void viewUnlessReplaced(
            Query.ShowVolume query, VolumeView before, Reply<?> reply, Consumer<VolumeView> use) {
        CompletableFuture<Answer> lookup = new CompletableFuture<>();
        ask(
                query,
                (code, message) -> lookup.complete(new Answer.Rejected(code, message)),
                lookup::complete);
        Answer none = new Answer.Rejected(ErrorCode.UNAVAILABLE, "no answer in time");
        var _ =
                lookup.completeOnTimeout(none, LOOKUP_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                        .thenAccept(answer -> {
                            boolean unavailable =
                                    answer instanceof Answer.Rejected rejected
                                            && rejected.code() == ErrorCode.UNAVAILABLE;
                            viewed(
                                    query.name(),
                                    reply,
                                    unavailable ? new Answer.Volume(before) : answer,
                                    use);
                        });
    }

    private void attach(String name, VolumeView view, Reply<AttachedVolume> reply) {
        attachedBefore.merge(view.volume().name(), view, VolumeCatalog::toCache);
        Shard shard = placements.of(view.volume().id());
        shard.execute(() -> {
            if (shard.reaches(view.volume().id())) {
                shard.attach(view, publication(name), reply); // no takeover, so no queueing
            } else {
                attaching.add(
                        weight(view),
                        reply,
                        inTurn ->
                                shard.execute(() -> shard.attach(view, publication(name), inTurn)));
            }
        });
    }

    /**
     * Returns the view to cache after an attach. An older list of publications, such as the empty
     * one from {@link #cached}, must not replace a newer one: it would refuse valid clients.
     */
    static VolumeView toCache(VolumeView before, VolumeView next) {
        boolean older =
                next.volume().id().equals(before.volume().id())
                        && next.volume().publications().changes()
                                < before.volume().publications().changes();
        return older ? before : next;
    }

    /**
     * Returns the number of permits that an attachment takes in the attach queue. If the volume has
     * a live lease holder, no takeover is needed, so its extents are not counted. Otherwise their
     * count is capped, so that a large volume cannot take all permits.
     */
    private static int weight(VolumeView view) {
        boolean held =
                view.volume().lease().holder().filter(holder -> isAlive(view, holder)).isPresent();
        return LEASE_WEIGHT + (held ? 0 : Math.min(EXTENTS_AT_ONCE / 4, view.extents().size()));
    }

    private static boolean isAlive(VolumeView view, Holder holder) {
        ServerRow server = view.servers().get(holder.server());
        return server != null
                && server.state() == ServerState.ALIVE
                && server.nonce() == holder.nonce();
    }

    /**
     * Returns a cached view with the newest list of publications that this server has. A client
     * without a publication gets no list, because an outdated one might refuse it wrongly. Call it
     * on the shard's loop.
     */
    private static VolumeView cached(VolumeView view, long publication, Shard shard) {
        Publications cached = view.volume().publications();
        Publications newest =
                shard.publications(view.volume().id())
                        .filter(served -> served.changes() > cached.changes())
                        .orElse(cached);
        return new VolumeView(
                view.volume().withPublications(publication == 0 ? Publications.NONE : newest),
                view.extents(),
                view.locations(),
                view.servers(),
                view.snapshots(),
                view.originCuts());
    }

    private void askForView(Query.ShowVolume query, Reply<?> reply, Consumer<VolumeView> use) {
        ask(query, reply::failed, answer -> viewed(query.name(), reply, answer, use));
    }

    private void viewed(String name, Reply<?> reply, Answer answer, Consumer<VolumeView> use) {
        if (answer instanceof Answer.Volume found) {
            use.accept(found.view());
        } else {
            attachedBefore.remove(name);
            refuse(reply, answer);
        }
    }

    private void ask(Query query, BiConsumer<ErrorCode, String> failed, Consumer<Answer> use) {
        Thread.startVirtualThread(() -> {
            Answer answer;
            try {
                answer = client.ask(query);
            } catch (StorageException e) {
                failed.accept(e.code(), String.valueOf(e.getMessage()));
                return;
            }
            use.accept(answer);
        });
    }

    private static void refuse(Reply<?> reply, Answer answer) {
        if (answer instanceof Answer.Rejected rejected) {
            reply.failed(rejected.code(), rejected.message());
        } else {
            reply.failed(ErrorCode.UNAVAILABLE, "the metadata group answered " + answer);
        }
    }
}
