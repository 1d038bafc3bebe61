package io.ashlar.ops.console;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.raft.PeerState;
import io.ashlar.ops.explain.ClusterTables;
import io.ashlar.ops.explain.Explanation;
import io.ashlar.ops.explain.Overview;
import io.ashlar.ops.explain.VolumeDiagnosis;
import io.ashlar.ops.report.EventsReport;
import io.ashlar.ops.report.ExplainReport;
import io.ashlar.ops.report.Json;
import io.ashlar.ops.report.ServersReport;
import io.ashlar.ops.report.StatusReport;
import io.ashlar.ops.report.TopReport;
import io.ashlar.ops.report.VolumeReport;
import io.ashlar.ops.report.VolumesReport;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Supplier;

/**
 * Queries the metadata group for the console, and caches the results. It refreshes at most once per
 * second, however many browsers are open, and not at all without requests. Thread-safe.
 */
public final class ClusterWatch {

    private static final int SHOWN_EVENTS = 50;

    /** The number of volumes whose details are cached. A page shows only one or two. */
    private static final int MAX_DETAILS = 64;

    /** The result of one refresh, with its serialized forms. */
    private record View(
            State state,
            Content shown,
            Answer.Volumes volumes,
            Content listed,
            Optional<ClusterTables> tables) {}

    /** The details of one volume: the output of 'volume show' and 'explain'. */
    private record Detail(VolumeReport volume, Explanation explanation) {}

    private final MetadataClient metadata;
    private final Supplier<List<PeerState>> peers;
    private final CachedQuery<View> latest = new CachedQuery<>(this::ask, System::nanoTime);
    private final SequencedMap<String, CachedQuery<Optional<Content>>> details =
            new LinkedHashMap<>();

    /** Written by only one refresh at a time. */
    private volatile View last;

    /**
     * Creates the watch without sending a query.
     *
     * @param metadata the client, which the caller closes
     * @param peers supplies the states of the metadata peers
     */
    public ClusterWatch(MetadataClient metadata, Supplier<List<PeerState>> peers) {
        this.metadata = metadata;
        this.peers = peers;
        State nothing = new State(0, Optional.empty(), Optional.empty());
        Answer.Volumes none = new Answer.Volumes(List.of());
        this.last = new View(nothing, shown(nothing), none, listed(none), Optional.empty());
    }

    private static Content shown(State state) {
        return Content.json(Json.line(state));
    }

    private static Content listed(Answer.Volumes volumes) {
        return Content.json(Json.line(VolumesReport.of(volumes)));
    }

    /** The JSON of a {@link State}. */
    Content state() {
        return latest.get().shown;
    }

    /** The JSON of a {@link VolumesReport}. */
    Content volumes() {
        return latest.get().listed;
    }

    private View ask() {
        try {
            last = view(Overview.ask(metadata, peers));
        } catch (StorageException e) {
            State before = last.state;
            State now =
                    new State(
                            before.atMillis(),
                            Optional.of(String.valueOf(e.getMessage())),
                            before.cluster());
            last = new View(now, shown(now), last.volumes, last.listed, last.tables);
        }
        return last;
    }

    private static EventsReport events(List<NewsRow> news) {
        return EventsReport.of(news.subList(Math.max(0, news.size() - SHOWN_EVENTS), news.size()));
    }

    private View view(Overview overview) {
        State state =
                new State(
                        System.currentTimeMillis(),
                        Optional.empty(),
                        Optional.of(
                                new ClusterReport(
                                        StatusReport.of(overview.status()),
                                        ServersReport.of(overview.servers()),
                                        new ExplainReport(
                                                overview.troubles(), overview.unexplained()),
                                        events(overview.cluster().history().news()),
                                        TopReport.of(overview.servers().reports().values()))));
        return new View(
                state,
                shown(state),
                overview.volumes(),
                // The list can be long and rarely changes, so reuse its serialized form.
                overview.volumes().equals(last.volumes) ? last.listed : listed(overview.volumes()),
                Optional.of(overview.cluster()));
    }

    /**
     * The details of one volume as JSON; empty if the volume does not exist.
     *
     * @throws java.util.concurrent.CompletionException if the group does not answer
     */
    Optional<Content> volume(String name) {
        return detail(name).get();
    }

    private synchronized CachedQuery<Optional<Content>> detail(String name) {
        CachedQuery<Optional<Content>> known =
                Optional.ofNullable(details.remove(name))
                        .orElseGet(() -> new CachedQuery<>(() -> askFor(name), System::nanoTime));
        details.put(name, known); // most recently used last
        if (details.size() > MAX_DETAILS) {
            details.pollFirstEntry();
        }
        return known;
    }

    private Optional<Content> askFor(String name) {
        return switch (metadata.ask(new Query.ShowVolume(name))) {
            case Answer.Volume(var view) ->
                    latest.get()
                            .tables
                            .map(tables ->
                                    new Detail(
                                            VolumeReport.of(view)
                                                    .withBackups(metadata)
                                                    .withHosts(view, metadata),
                                            VolumeDiagnosis.of(view, tables)))
                            .map(detail -> Content.json(Json.line(detail)));
            case Answer.Rejected(ErrorCode code, _) when code == ErrorCode.NOT_FOUND ->
                    Optional.empty();
            case Answer other ->
                    throw new StorageException(ErrorCode.UNAVAILABLE, other.toString());
        };
    }
}
