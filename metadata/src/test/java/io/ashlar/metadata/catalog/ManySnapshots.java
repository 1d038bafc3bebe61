package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.server;
import static io.ashlar.metadata.catalog.Cluster.snapshotTaken;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Notice;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.apply.Applier;
import io.ashlar.metadata.catalog.apply.Outcome;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.codec.Reply;
import io.ashlar.metadata.codec.ReplyCodec;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/** A fixture: a leader without a log, its servers, and many volumes with many snapshots. */
final class ManySnapshots {

    /** The storage behind the tables. */
    interface Storage {
        <T> T read(Function<TablesView, T> reading);

        <T> T apply(Function<Tables, T> change);
    }

    private final Storage storage;
    private final GroupState group;
    private final Map<ServerId, Answer.MirrorsOn> lastAnswers = new HashMap<>();
    private Agenda agenda;
    private long requests;

    ManySnapshots(Storage storage, int servers, int volumes, int snapshotsEach) {
        this.storage = storage;
        storage.apply(tables ->
                Applier.apply(
                        tables,
                        new Event.ClusterFormed(Cluster.ID, ClusterVersion.LATEST.level())));
        group = Cluster.leader(reports(servers), 0);
        for (int n = 1; n <= servers; n++) {
            submit(Cluster.register(n, 1));
        }
        for (int v = 0; v < volumes; v++) {
            submit(Cluster.createVolume("v" + v, 1 << 20, 3));
            submit(acquireLease(volume("v" + v).id(), 1));
        }
        for (int s = 0; s < snapshotsEach; s++) {
            for (int v = 0; v < volumes; v++) {
                take("v" + v, "s" + s);
            }
        }
        agenda =
                storage.read(view ->
                        Agenda.of(
                                view,
                                group.observed(),
                                0,
                                Optional.empty(),
                                group.observed().avoided()));
        for (int n = 1; n <= servers; n++) {
            lastAnswers.put(server(n), ask(new Query.ListMirrors(server(n))));
        }
    }

    private static Map<ServerId, ServerReport> reports(int servers) {
        Map<ServerId, ServerReport> reports = new HashMap<>();
        for (int n = 1; n <= servers; n++) {
            reports.put(server(n), Cluster.ABLE);
        }
        return reports;
    }

    VolumeRow volume(String name) {
        return storage.read(
                view -> view.names().get(name).flatMap(view.volumes()::get).orElseThrow());
    }

    SnapshotRow take(String volume, String name) {
        Command plan = Cluster.planSnapshot(new UUID(0xA, ++requests), volume, name, 1);
        SnapshotRow row = ((Answer.Snapshots) submit(plan)).snapshots().getFirst();
        submit(snapshotTaken(volume(volume), row.id(), 1, requests));
        return row;
    }

    Answer submit(Command command) {
        Plan plan = storage.read(view -> Planner.plan(view, group.view(), command));
        if (!(plan instanceof Plan.Proposed(Event event))) {
            throw new AssertionError(plan);
        }
        Outcome outcome = storage.apply(tables -> Chronicle.apply(tables, new Stamped(event, 1)));
        return ((Outcome.Applied) outcome).answer();
    }

    /** Deletes a snapshot, and returns the answers to the servers whose notice changed. */
    Map<ServerId, Answer.MirrorsOn> delete(String volume, String name) {
        submit(new Command.DeleteSnapshot(volume, name));
        Agenda before = agenda;
        agenda =
                storage.read(view ->
                        Agenda.of(
                                view,
                                group.observed(),
                                0,
                                Optional.of(before),
                                group.observed().avoided()));
        Map<ServerId, Answer.MirrorsOn> answers = new HashMap<>();
        lastAnswers.forEach((server, last) -> {
            Notice notice = agenda.notice(server);
            if (notice.ended() != before.notice(server).ended()) {
                answers.put(
                        server,
                        ask(
                                new Query.ListMirrors(
                                        server, last.snapshotsEnded(), last.mirrorsGone(), true)));
            }
        });
        lastAnswers.putAll(answers);
        return answers;
    }

    /** Runs a query, and passes the answer through the codec, as a server would receive it. */
    Answer.MirrorsOn ask(Query.ListMirrors query) {
        Answer answer = storage.read(view -> Reader.answer(view, group, query));
        Reply reply =
                ReplyCodec.fromBytes(
                        ByteBuffer.wrap(ReplyCodec.toBytes(new Reply.Answered(answer))));
        return (Answer.MirrorsOn) ((Reply.Answered) reply).answer();
    }
}
