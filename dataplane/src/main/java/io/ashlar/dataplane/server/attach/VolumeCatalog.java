package io.ashlar.dataplane.server.attach;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.PublishedName;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.shard.EarlierSnapshots;
import io.ashlar.dataplane.shard.Placements;
import io.ashlar.dataplane.shard.Shard;
import io.ashlar.dataplane.volume.Admission;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.ExportInfo;
import io.ashlar.dataplane.volume.OwnerRequest;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.dataplane.volume.SourceUser;
import io.ashlar.dataplane.volume.VolumeDirectory;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Resolves export names and attaches volumes for the NBD front end. If this server already
 * coordinates a volume, or already forwards its I/O to the lease holder, the volume can be attached
 * even while the metadata group is unavailable (protocol.md, guarantee P9). A renamed volume is
 * also found by its former names. Thread-safe.
 */
public final class VolumeCatalog implements VolumeDirectory {

    private final MetadataClient client;
    private final Placements placements;
    private final VolumeLookup<String> lookup;
    private final VolumeOpener opener;
    private final OwnerRequests owners;

    public VolumeCatalog(
            MetadataClient client, Placements placements, VolumeOpener opener, ServerId self) {
        this.client = client;
        this.placements = placements;
        this.lookup = new VolumeLookup<>(client::ask, placements);
        this.opener = opener;
        this.owners = new OwnerRequests(client, self);
    }

    /** See {@link VolumeLookup#expire}. */
    public void expireViews() {
        lookup.expire();
    }

    @Override
    public void list(Reply<List<ExportInfo>> reply) {
        Background.call(this::exports, reply);
    }

    private List<ExportInfo> exports() {
        List<ExportInfo> exports = new ArrayList<>();
        client.volumePages()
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
                        () -> admitted(name, reply, (view, _) -> reply.done(export(name, view))));
    }

    /**
     * Looks up a completed snapshot and its volume. Only the metadata group can tell that it does
     * not exist.
     */
    private void snapshot(
            SnapshotName name, Reply<?> reply, BiConsumer<VolumeView, SnapshotRow> use) {
        Consumer<VolumeLookup.Found> select =
                found ->
                        taken(found.view(), name)
                                .ifPresentOrElse(
                                        row -> use.accept(found.view(), row),
                                        () ->
                                                reply.failed(
                                                        ErrorCode.NOT_FOUND,
                                                        "there is no snapshot '" + name + "'"));
        lookup.find(
                name.volume(),
                new Query.ShowVolume(name.volume(), /* retained= */ true, /* former= */ true),
                cached ->
                        cached.volume().answersTo(name.volume()) && taken(cached, name).isPresent(),
                Reply.then(select, reply));
    }

    private static Optional<SnapshotRow> taken(VolumeView view, SnapshotName name) {
        return view.namedSnapshots().stream()
                .filter(row -> row.name().equals(name.snapshot()) && row.taken())
                .findFirst();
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
        return view.volume().publications().isReadOnly(PublishedName.numberOf(name));
    }

    private static Reply<AttachedVolume> restricted(
            String name, VolumeView view, Reply<AttachedVolume> reply) {
        return isReadOnly(name, view)
                ? Reply.then(volume -> reply.done(new ReadOnlyVolume(volume)), reply)
                : reply;
    }

    @Override
    public void attach(String name, Reply<AttachedVolume> reply) {
        open(name, Optional.empty(), reply);
    }

    @Override
    public void attachWriter(String name, SocketAddress client, Reply<AttachedVolume> reply) {
        open(name, Optional.of(client).filter(_ -> PublishedName.numberOf(name) == 0), reply);
    }

    private void open(String name, Optional<SocketAddress> writer, Reply<AttachedVolume> frontEnd) {
        Reply<AttachedVolume> reply =
                Reply.then(volume -> frontEnd.done(new SingleReplyVolume(volume)), frontEnd);
        Optional<SnapshotName> snapshot = SnapshotName.of(name);
        if (snapshot.isPresent()) {
            snapshot(snapshot.get(), reply, (view, row) -> opener.open(view, row, reply));
            return;
        }
        admitted(
                name,
                reply,
                (view, current) -> {
                    if (writer.isPresent() && current) {
                        attach(name, view, ifOnlyWriter(view.volume().id(), writer.get(), reply));
                    } else {
                        attach(name, view, restricted(name, view, reply));
                    }
                });
    }

    /** Asks after the attach, because no server reports a client that waits for a takeover. */
    private Reply<AttachedVolume> ifOnlyWriter(
            VolumeId id, SocketAddress writer, Reply<AttachedVolume> reply) {
        return Reply.then(
                volume ->
                        Background.call(
                                () -> {
                                    owners.admitWriter(id, writer);
                                    return volume;
                                },
                                Reply.of(
                                        _ -> volume.loop().execute(() -> reply.done(volume)),
                                        (code, message) -> {
                                            volume.loop().execute(volume::detach);
                                            reply.failed(code, message);
                                        })),
                reply);
    }

    /** Attaches first, because only a takeover discovers a loss. */
    @Override
    public void endLossReports(String name, SocketAddress writer, Reply<ExportInfo> reply) {
        attachWriter(
                name,
                writer,
                Reply.then(
                        volume ->
                                new LossDismissal(client, PublishedName.numberOf(name))
                                        .run(volume, reply),
                        reply));
    }

    @Override
    public void answer(OwnerRequest request, SocketAddress host, Reply<List<String>> reply) {
        Background.call(() -> owners.answer(request, host), reply);
    }

    @Override
    public void findSourceUser(VolumeId volume, UUID token, Reply<SourceUser> reply) {
        Shard shard = placements.of(volume);
        Runnable find =
                () ->
                        shard.leases()
                                .sourceUser(volume)
                                .ifPresentOrElse(
                                        reply::done,
                                        () ->
                                                reply.failed(
                                                        ErrorCode.UNAVAILABLE,
                                                        "this server does not coordinate the volume"));
        Background.call(
                () -> checkClaim(volume, token), Reply.then(_ -> shard.execute(find), reply));
    }

    private Done checkClaim(VolumeId volume, UUID token) {
        Query query = new Query.ListSources(Optional.of(volume));
        if (client.ask(query, Answer.Sources.class).sources().stream()
                .flatMap(source -> source.row().claim().stream())
                .noneMatch(claim -> claim.token().equals(token))) {
            throw new StorageException(
                    ErrorCode.DENIED, "this runner has not claimed the volume's source");
        }
        return Done.DONE;
    }

    /**
     * Looks up a volume, and refuses early if it is published to another node. The coordinator
     * makes the authoritative check. A publication that is newer than the list is refused too,
     * because it may be read-only.
     *
     * @param use also learns whether the metadata group has answered
     */
    private void admitted(String name, Reply<?> reply, BiConsumer<VolumeView, Boolean> use) {
        view(
                new Query.ShowVolume(
                        PublishedName.volumeOf(name), /* retained= */ false, /* former= */ true),
                PublishedName.numberOf(name),
                reply,
                (view, current) -> {
                    Publications publications = view.volume().publications();
                    if (Admission.of(publications).refuses(PublishedName.numberOf(name))) {
                        reply.failed(
                                ErrorCode.HELD,
                                RewriteRow.refusal(view.volume())
                                        .orElseGet(() ->
                                                refusal(
                                                        PublishedName.volumeOf(name),
                                                        publications)));
                    } else if (PublishedName.numberOf(name) > publications.changes()) {
                        reply.failed(
                                ErrorCode.UNAVAILABLE,
                                "this server knows no publication '%s': it does not exist, or the metadata group is unavailable"
                                        .formatted(name));
                    } else if (requiresAuthentication(publications, PublishedName.numberOf(name))) {
                        reply.failed(
                                ErrorCode.HELD,
                                "publication '%s' belongs to an NVMe host that must authenticate, and cannot be used through NBD"
                                        .formatted(name));
                    } else {
                        use.accept(view, current);
                    }
                });
    }

    /** A publication's number is no secret, so it must not replace the host's authentication. */
    private static boolean requiresAuthentication(Publications publications, long number) {
        return publications.rows().stream()
                .anyMatch(row -> row.number() == number && row.requiresAuthentication());
    }

    private static String refusal(String volume, Publications publications) {
        return publications
                .obstacle(volume)
                .orElse("volume '%s' is not published any more".formatted(volume));
    }

    /**
     * Resolves a name. A client without a publication gets a cached view without the list of
     * publications, because an outdated list might refuse it wrongly.
     */
    private void view(
            Query.ShowVolume query,
            long publication,
            Reply<?> reply,
            BiConsumer<VolumeView, Boolean> use) {
        Consumer<VolumeLookup.Found> pass =
                found -> {
                    if (!found.view().volume().answersTo(query.name())) {
                        reply.failed(ErrorCode.UNAVAILABLE, renamed(query.name()));
                    } else if (found.current() || publication != 0) {
                        use.accept(found.view(), found.current());
                    } else {
                        use.accept(VolumeLookup.with(found.view(), Publications.NONE), false);
                    }
                };
        lookup.find(query.name(), query, Reply.then(pass, reply));
    }

    private void attach(String name, VolumeView view, Reply<AttachedVolume> reply) {
        lookup.remember(PublishedName.volumeOf(name), view, Optional.empty());
        Shard shard = placements.of(view.volume().id());
        // The volume may have lost its name between the lookup and the grant of its lease.
        Consumer<AttachedVolume> check =
                attached -> {
                    if (shard.leases()
                            .withNewestNames(view.volume())
                            .answersTo(PublishedName.volumeOf(name))) {
                        reply.done(attached);
                    } else {
                        attached.detach();
                        reply.failed(ErrorCode.UNAVAILABLE, renamed(PublishedName.volumeOf(name)));
                    }
                };
        opener.attach(view, PublishedName.numberOf(name), Reply.then(check, reply));
    }

    private static String renamed(String name) {
        return "the volume that this server knew as '%s' was renamed".formatted(name);
    }
}
