package io.ashlar.ops.cli;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.attach.Addresses;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.attach.BulkExport;
import io.ashlar.ops.backup.SnapshotSource;
import io.ashlar.ops.report.SnapshotDiffReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Finds snapshots by name, and tells what changed between two of them. */
final class SnapshotDiff {

    private final Session session;

    SnapshotDiff(Session session) {
        this.session = session;
    }

    /**
     * Compares.
     *
     * @param from {@code VOLUME@NAME} or a mark
     * @param to {@code VOLUME@NAME}, or {@code VOLUME} for its newest snapshot; that is also meant
     *     if it is empty
     */
    SnapshotDiffReport run(String from, Optional<String> to) {
        Optional<SnapshotName> earlier = SnapshotName.of(from);
        String later =
                to.or(() -> earlier.map(SnapshotName::volume))
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.INVALID,
                                        "name the snapshot to compare a mark with: VOLUME@NAME"));
        SnapshotSource source = source(later);
        Optional<SnapshotRow> named =
                SnapshotMark.isMeant(from) ? Optional.empty() : Optional.of(earlier(from, source));
        SnapshotMark since = named.map(SnapshotMark::of).orElseGet(() -> mark(from));
        checkOrder(from, since, source);
        List<SnapshotDiffReport.Run> runs = new ArrayList<>();
        source.changes(
                since,
                named.orElse(source.snapshot()).sizeBytes(), // a mark has no size
                run ->
                        runs.add(
                                new SnapshotDiffReport.Run(
                                        run.offset(), run.length(), !run.data())));
        return new SnapshotDiffReport(
                from,
                source.name(),
                source.snapshot().sizeBytes(),
                runs.stream().mapToLong(SnapshotDiffReport.Run::length).sum(),
                SnapshotMark.of(source.snapshot()).in(session.cluster()),
                runs);
    }

    private SnapshotMark mark(String text) {
        return SnapshotMark.parse(text, session.cluster())
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.INVALID,
                                "'%s' is no mark of this cluster, or a part of one"
                                        .formatted(text)));
    }

    private static SnapshotRow earlier(String name, SnapshotSource later) {
        SnapshotName parsed = SnapshotCommands.parse(name);
        if (!parsed.volume().equals(later.volume().volume().name())) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "'" + name + "' and '" + later.name() + "' differ in volume");
        }
        return taken(later.volume(), parsed);
    }

    private static void checkOrder(String from, SnapshotMark since, SnapshotSource later) {
        if (!since.volume().equals(later.volume().volume().id())) {
            throw new StorageException(
                    ErrorCode.INVALID, "the mark is of another volume than '" + later.name() + "'");
        }
        SnapshotMark to = SnapshotMark.of(later.snapshot());
        for (int i = 0; i < to.places().size(); i++) {
            int extent = i;
            if (since.of(i)
                    .filter(place -> place.seq() > to.places().get(extent).seq())
                    .isPresent()) {
                throw new StorageException(
                        ErrorCode.INVALID,
                        "'%s' is newer than '%s': name the earlier one first"
                                .formatted(from, later.name()));
            }
        }
    }

    /** A snapshot by its name, or the newest of a volume. */
    SnapshotSource source(String name) {
        Optional<SnapshotName> snapshot = SnapshotName.of(name);
        String volume = snapshot.map(SnapshotName::volume).orElse(name);
        VolumeView view = session.ask(new Query.ShowVolume(volume), Answer.Volume.class).view();
        List<ServerRow> servers =
                session.ask(new Query.ListServers(), Answer.Servers.class).servers();
        SnapshotRow row =
                snapshot.map(wanted -> taken(view, wanted))
                        .or(() ->
                                view.namedSnapshots().stream()
                                        .filter(SnapshotRow::taken)
                                        .reduce((_, last) -> last))
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.NOT_FOUND,
                                        "volume '" + volume + "' has no snapshot"));
        Predicate<VolumeView> same =
                now -> now.namedSnapshots().stream().anyMatch(other -> other.id().equals(row.id()));
        return new SnapshotSource(
                view, row, export(view, servers, volume + "@" + row.name(), same));
    }

    /** Attaches to a volume where it is served, or else anywhere. */
    BulkClient attach(String volume) {
        VolumeView view = session.ask(new Query.ShowVolume(volume), Answer.Volume.class).view();
        List<ServerRow> servers =
                session.ask(new Query.ListServers(), Answer.Servers.class).servers();
        Predicate<VolumeView> same = now -> now.volume().id().equals(view.volume().id());
        BulkClient client = BulkClient.attach(export(view, servers, volume, same), List.of());
        try {
            // Only now: a loss is recorded by the takeover, which the attachment may have caused.
            Query read = new Query.ReadVolume(view.volume().id());
            if (session.ask(read, Answer.Volume.class).view().extents().stream()
                    .anyMatch(ExtentRow::lossUntold)) {
                client.writeThrough();
            }
            return client;
        } catch (StorageException e) {
            client.close();
            throw e;
        }
    }

    /** Whether any block of a volume is allocated and not known to be zeros. */
    boolean hasData(String volume) {
        VolumeView view = session.ask(new Query.ShowVolume(volume), Answer.Volume.class).view();
        List<ServerRow> servers =
                session.ask(new Query.ListServers(), Answer.Servers.class).servers();
        return SnapshotSource.hasData(export(view, servers, volume, _ -> true));
    }

    /** NBD knows only names, and what is deleted leaves its name to the next. */
    private BulkExport export(
            VolumeView view, List<ServerRow> servers, String name, Predicate<VolumeView> same) {
        Query show = new Query.ShowVolume(view.volume().name());
        Runnable confirm =
                () -> {
                    if (!same.test(
                            Session.patiently(() -> session.ask(show, Answer.Volume.class))
                                    .view())) {
                        throw new StorageException(
                                ErrorCode.NOT_FOUND, "'" + name + "' was deleted meanwhile");
                    }
                };
        return new BulkExport(
                Addresses.of(view, servers), name, session.tls(), confirm, BulkExport.PATIENCE);
    }

    private static SnapshotRow taken(VolumeView view, SnapshotName name) {
        return view.namedSnapshots().stream()
                .filter(row -> row.name().equals(name.snapshot()) && row.taken())
                .findFirst()
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND, "there is no snapshot '" + name + "'"));
    }
}
