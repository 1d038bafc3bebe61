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
 * Asks the metadata group for what the page shows. However many watch, the group is asked once a
 * second; while nobody does, not at all. Thread-safe.
 */
public final class ClusterWatch {

    private static final int SHOWN_EVENTS = 50;

    /** More are forgotten: a page looks at one or two. */
    private static final int MOST_DETAILS = 64;

    /** One answer of the group, and what was made of it. */
    private record Picture(
            State state,
            Content shown,
            Answer.Volumes volumes,
            Content listed,
            Optional<ClusterTables> tables) {}

    /** One volume in detail: what 'volume show' and 'explain' print. */
    private record Detail(VolumeReport volume, Explanation explanation) {}

    private final MetadataClient metadata;
    private final Supplier<List<PeerState>> peers;
    private final Latest<Picture> latest = new Latest<>(this::ask, System::nanoTime);
    private final SequencedMap<String, Latest<Optional<Content>>> details = new LinkedHashMap<>();

    /** Written by one question at a time. */
    private volatile Picture last;

    /**
     * Asks nothing yet.
     *
     * @param metadata stays the caller's to close
     * @param peers what the peers of the group say of themselves
     */
    public ClusterWatch(MetadataClient metadata, Supplier<List<PeerState>> peers) {
        this.metadata = metadata;
        this.peers = peers;
        State nothing = new State(0, Optional.empty(), Optional.empty());
        Answer.Volumes none = new Answer.Volumes(List.of());
        this.last = new Picture(nothing, shown(nothing), none, listed(none), Optional.empty());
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

    private Picture ask() {
        try {
            last = picture(Overview.ask(metadata, peers));
        } catch (StorageException e) {
            State before = last.state;
            State now =
                    new State(
                            before.atMillis(),
                            Optional.of(String.valueOf(e.getMessage())),
                            before.cluster());
            last = new Picture(now, shown(now), last.volumes, last.listed, last.tables);
        }
        return last;
    }

    private static EventsReport events(List<NewsRow> news) {
        return EventsReport.of(news.subList(Math.max(0, news.size() - SHOWN_EVENTS), news.size()));
    }

    private Picture picture(Overview overview) {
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
        return new Picture(
                state,
                shown(state),
                overview.volumes(),
                // It can be long, and changes seldom.
                overview.volumes().equals(last.volumes) ? last.listed : listed(overview.volumes()),
                Optional.of(overview.cluster()));
    }

    /**
     * The JSON of one volume in detail; empty if there is none of this name.
     *
     * @throws java.util.concurrent.CompletionException if the group does not answer
     */
    Optional<Content> volume(String name) {
        return detail(name).get();
    }

    private synchronized Latest<Optional<Content>> detail(String name) {
        Latest<Optional<Content>> known =
                Optional.ofNullable(details.remove(name))
                        .orElseGet(() -> new Latest<>(() -> askFor(name), System::nanoTime));
        details.put(name, known); // the newest comes last
        if (details.size() > MOST_DETAILS) {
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
                                            VolumeReport.of(view).withBackups(metadata),
                                            VolumeDiagnosis.of(view, tables)))
                            .map(detail -> Content.json(Json.line(detail)));
            case Answer.Rejected(ErrorCode code, _) when code == ErrorCode.NOT_FOUND ->
                    Optional.empty();
            case Answer other ->
                    throw new StorageException(ErrorCode.UNAVAILABLE, other.toString());
        };
    }
}
