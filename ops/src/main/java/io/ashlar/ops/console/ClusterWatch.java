package io.ashlar.ops.console;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.raft.PeerState;
import io.ashlar.ops.cluster.EventsReport;
import io.ashlar.ops.cluster.VolumeSpaceReport;
import io.ashlar.ops.health.ClusterTables;
import io.ashlar.ops.health.DegradedVolumes;
import io.ashlar.ops.health.ExplainReport;
import io.ashlar.ops.health.Explanation;
import io.ashlar.ops.health.OutagesReport;
import io.ashlar.ops.health.Overview;
import io.ashlar.ops.health.StatusReport;
import io.ashlar.ops.health.TopReport;
import io.ashlar.ops.health.VolumeDiagnosis;
import io.ashlar.ops.machine.ServersReport;
import io.ashlar.ops.volume.VolumeReport;
import io.ashlar.ops.volume.VolumesReport;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Queries the metadata group for the console, and caches the results. It refreshes at most once per
 * second, however many browsers are open, and not at all without requests. Results that need all
 * volumes or snapshots are refreshed less often in a large cluster. Thread-safe.
 */
public final class ClusterWatch {

    private static final int SHOWN_EVENTS = 50;

    /** The number of volumes whose details are cached. */
    private static final int MAX_CACHED = 16;

    /** The result of one refresh, with its serialized form. */
    private record View(State state, Content shown, Optional<ClusterTables> tables) {}

    /** The details of one volume: the output of 'volume show' and 'explain'. */
    private record Detail(
            VolumeReport volume, Explanation explanation, Optional<VolumeSpaceReport> space) {}

    /** The facts whose change makes the cached health of the volumes obsolete at once. */
    private record Faults(
            int serversAlive, long devicesOnline, boolean degraded, boolean full, boolean waiting) {

        private static boolean has(Answer.Status status, ProblemKind kind) {
            return status.problems().stream().anyMatch(problem -> problem.is(kind));
        }

        static Faults of(Answer.Status status, Answer.Servers servers) {
            return new Faults(
                    status.serversAlive(),
                    servers.devices().stream().filter(DeviceRow::online).count(),
                    status.extentsBelowPolicy() > 0 || has(status, ProblemKind.UNAVAILABLE),
                    has(status, ProblemKind.DEVICE_FULL),
                    !DegradedVolumes.waiting(status).isEmpty());
        }
    }

    private final MetadataClient metadata;
    private final Supplier<List<PeerState>> peers;
    private final CachedQuery<View> latest;
    private final CachedQuery<Content> allVolumes;
    private final CachedQuery<Scanned> backups;
    private final CachedQuery<Scanned> snapshots;
    private final RecentQueries<String, Optional<Content>> details;

    private final RecentQueries<List<VolumeId>, Content> lastBackups;
    private final RecentQueries<Faults, DegradedVolumes> degraded;

    // Each of these is written by only one query at a time.
    private volatile View last;

    private volatile Set<String> waiting = Set.of();
    private volatile Content listed = Content.json(new VolumesReport(List.of(), Optional.empty()));

    /**
     * Creates the watch without sending a query.
     *
     * @param metadata the client, which the caller closes
     * @param peers supplies the states of the metadata peers
     */
    public ClusterWatch(MetadataClient metadata, Supplier<List<PeerState>> peers) {
        this(metadata, peers, System::nanoTime);
    }

    ClusterWatch(MetadataClient metadata, Supplier<List<PeerState>> peers, LongSupplier clock) {
        this.metadata = metadata;
        this.peers = peers;
        State nothing = new State(0, Optional.empty(), Optional.empty());
        this.last = new View(nothing, Content.json(nothing), Optional.empty());
        this.latest = new CachedQuery<>(this::ask, clock);
        this.allVolumes = new CachedQuery<>(this::listAll, clock);
        this.backups = new CachedQuery<>(() -> BackupSummary.read(metadata), Scanned::rows, clock);
        this.snapshots =
                new CachedQuery<>(() -> SnapshotSummary.read(metadata), Scanned::rows, clock);
        this.details =
                new RecentQueries<>(
                        MAX_CACHED, name -> new CachedQuery<>(() -> askFor(name), clock));

        this.lastBackups =
                new RecentQueries<>(
                        MAX_CACHED, ids -> new CachedQuery<>(() -> readLastBackups(ids), clock));
        this.degraded =
                new RecentQueries<>(
                        1,
                        known ->
                                new CachedQuery<>(
                                        () -> findDegraded(known), DegradedVolumes::read, clock));
    }

    MetadataClient metadata() {
        return metadata;
    }

    /** The JSON of a {@link State}. */
    Content state() {
        return latest.get().shown;
    }

    /** The JSON of a {@link VolumesReport} with all volumes. Its memory grows with their number. */
    Content volumes() {
        return allVolumes.get();
    }

    /** The JSON of a {@link BackupSummary}. */
    Content backups() {
        return backups.get().content();
    }

    /** The JSON of the times of these volumes' last good backups by id, in ms since 1970. */
    Content lastBackups(List<VolumeId> volumes) {
        return lastBackups.get(volumes);
    }

    /** The JSON of a {@link SnapshotSummary}. */
    Content snapshots() {
        return snapshots.get().content();
    }

    /** The details of one volume as JSON; empty if the volume does not exist. */
    Optional<Content> volume(String name) {
        return details.get(name);
    }

    private Content readLastBackups(List<VolumeId> volumes) {
        return Content.json(
                metadata.ask(new Query.ListJobs(volumes), Answer.Jobs.class).backups().stream()
                        .collect(
                                Collectors.toMap(
                                        row -> row.volume().value(),
                                        BackupRow::atMillis,
                                        Math::max)));
    }

    private Content listAll() {
        try {
            listed = Content.json(VolumesReport.ask(metadata, metadata.volumePages().all(true)));
        } catch (StorageException _) {
            // The previous list stays, and the state reports the failure.
        }
        return listed;
    }

    private DegradedVolumes findDegraded(Faults known) {
        return known.degraded || known.waiting
                ? DegradedVolumes.scan(metadata, waiting)
                : DegradedVolumes.NONE;
    }

    private View ask() {
        try {
            last = refresh();
        } catch (StorageException e) {
            State before = last.state;
            State now =
                    new State(
                            before.atMillis(),
                            Optional.of(String.valueOf(e.getMessage())),
                            before.cluster());
            last = new View(now, Content.json(now), last.tables);
        }
        return last;
    }

    private View refresh() {
        Answer.Status status = metadata.ask(new Query.ShowStatus(), Answer.Status.class);
        Answer.Servers servers = metadata.serverDetails();
        Faults now = Faults.of(status, servers);

        waiting = DegradedVolumes.waiting(status);
        DegradedVolumes found = degraded.get(now);
        Overview overview = Overview.of(metadata, peers, status, servers, found);
        ClusterReport report =
                new ClusterReport(
                        StatusReport.of(status),
                        ServersReport.of(servers),
                        new ExplainReport(overview.troubles(), overview.unexplained()),
                        events(overview.cluster().history()),
                        TopReport.of(servers.reports().values()),
                        found.counts(),
                        OutagesReport.ask(metadata, status));
        State state = new State(System.currentTimeMillis(), Optional.empty(), Optional.of(report));
        return new View(state, Content.json(state), Optional.of(overview.cluster()));
    }

    private static EventsReport events(List<NewsRow> news) {
        return EventsReport.of(news.subList(Math.max(0, news.size() - SHOWN_EVENTS), news.size()));
    }

    private Optional<Content> askFor(String name) {
        return switch (metadata.ask(new Query.ShowVolume(name))) {
            case Answer.Volume(var view) ->
                    latest.get()
                            .tables
                            .map(tables ->
                                    new Detail(
                                            VolumeReport.ask(metadata, view),
                                            VolumeDiagnosis.ask(metadata, view, tables),
                                            VolumeSpaceReport.ask(metadata, view.volume().id())))
                            .map(detail -> Content.json(detail));
            case Answer.Rejected(ErrorCode code, _) when code == ErrorCode.NOT_FOUND ->
                    Optional.empty();
            case Answer other ->
                    throw new StorageException(ErrorCode.UNAVAILABLE, other.toString());
        };
    }
}
