package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.ABLE;
import static io.ashlar.metadata.catalog.Cluster.assertContains;
import static io.ashlar.metadata.catalog.Cluster.changeMembers;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.exportRows;
import static io.ashlar.metadata.catalog.Cluster.holder;
import static io.ashlar.metadata.catalog.Cluster.importRows;
import static io.ashlar.metadata.catalog.Cluster.register;
import static io.ashlar.metadata.catalog.Cluster.server;
import static io.ashlar.metadata.catalog.Cluster.snapshotTaken;
import static io.ashlar.metadata.catalog.Cluster.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.table.Tables;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A catalog with a manual clock, and the steps and queries that its tests share. Servers are given
 * by their number in {@link Cluster}, and a step acts as the server's first process.
 */
class CatalogFixture {

    /** The leader's clock in milliseconds. No cluster events are recorded while it is 0. */
    long now;

    final Catalog catalog = new Catalog(Cluster.ID, Duration.ofSeconds(2), () -> now);
    final Tables tables = (Tables) catalog.tables();

    /** Registers the servers 1 to {@code count}, which have sent no heartbeat yet. */
    void registerServers(int count) {
        for (int n = 1; n <= count; n++) {
            accepted(register(n, 1));
        }
    }

    /** Registers the servers 1 to {@code count}, which report that they run this version. */
    void startServers(int count) {
        registerServers(count);
        for (int n = 1; n <= count; n++) {
            heartbeat(n, ABLE);
        }
    }

    Answer.Heard heartbeat(int n, ServerReport report) {
        return (Answer.Heard) catalog.ask(new Query.Heartbeat(server(n), 1, report));
    }

    Answer accepted(Command command) {
        Answer answer = catalog.submit(command);
        assertFalse(answer instanceof Answer.Rejected, answer::toString);
        return answer;
    }

    void done(Command command) {
        assertEquals(new Answer.Done(), catalog.submit(command), command::toString);
    }

    Answer.Rejected rejected(Command command) {
        return assertInstanceOf(Answer.Rejected.class, catalog.submit(command), command::toString);
    }

    /** Returns the message of a refusal. */
    String refused(ErrorCode code, Command command) {
        Answer.Rejected refusal = rejected(command);
        assertEquals(code, refusal.code(), refusal::message);
        return refusal.message();
    }

    void refused(ErrorCode code, String reason, Command command) {
        assertContains(refused(code, command), reason);
    }

    /** Submits a command that creates or changes a volume, and returns the volume. */
    VolumeRow volumeAfter(Command command) {
        return view(accepted(command)).volume();
    }

    VolumeView addVolume(String name, long size, int mirrors) {
        return view(accepted(createVolume(name, size, mirrors)));
    }

    void expire(int n) {
        done(new Command.ExpireServer(server(n), 1));
    }

    void revive(int n) {
        done(new Command.ReturnServer(server(n), 1));
    }

    void drainServer(int n) {
        done(new Command.DrainServer(server(n), true));
    }

    /** Grants a volume's lease to server n by force, and returns the epoch. */
    long forceLease(VolumeId volume, int n) {
        Command acquire = new Command.AcquireLease(volume, holder(n, 1), true);
        return assertInstanceOf(Answer.LeaseGranted.class, catalog.submit(acquire)).epoch();
    }

    /** Plans a snapshot without taking it. */
    SnapshotRow plannedSnapshot(String volume, String name) {
        Answer answer = accepted(Cluster.planSnapshot(volume, name));
        return ((Answer.Snapshots) answer).snapshots().getFirst();
    }

    /** Records a planned snapshot as taken at this seq, in its volume's current epoch. */
    void takeAt(SnapshotRow snapshot, long seq) {
        VolumeRow volume = row(snapshot.volume());
        done(snapshotTaken(volume, snapshot.id(), volume.lease().epoch(), seq));
    }

    Answer.MemberResult change(Command.MemberChange change) {
        return ((Answer.MembersChanged) accepted(changeMembers(change))).results().getFirst();
    }

    /** Returns the extent after a change that must take effect. */
    ExtentRow applied(Command.MemberChange change) {
        Answer.MemberResult result = change(change);
        assertTrue(result.applied(), result::toString);
        return result.row().getFirst();
    }

    /** Adds a mirror to its in-sync set, as the current coordinator would. */
    void addMember(MirrorId mirror) {
        ExtentRow extent = row(location(mirror).extent());
        applied(new Command.AddMember(extent.id(), epoch(extent), extent.setVersion(), mirror));
    }

    /** Removes a mirror from its in-sync set, as the current coordinator would. */
    void removeMember(MirrorId mirror) {
        ExtentRow extent = row(location(mirror).extent());
        applied(new Command.RemoveMember(extent.id(), epoch(extent), extent.setVersion(), mirror));
    }

    private long epoch(ExtentRow extent) {
        return row(extent.volume()).lease().epoch();
    }

    VolumeRow row(VolumeId volume) {
        return tables.volumes().get(volume).orElseThrow();
    }

    ExtentRow row(ExtentId extent) {
        return tables.extents().get(extent).orElseThrow();
    }

    ServerRow serverRow(int n) {
        return tables.servers().get(server(n)).orElseThrow();
    }

    ExtentRow firstExtent(VolumeId volume) {
        return row(row(volume).extents().getFirst());
    }

    LocationRow location(MirrorId mirror) {
        return tables.locations().get(mirror).orElseThrow();
    }

    MirrorId mirrorOnServer(ExtentId extent, int n) {
        return row(extent).mirrors().stream()
                .filter(mirror -> location(mirror).server().equals(server(n)))
                .findFirst()
                .orElseThrow();
    }

    VolumeRow volume(String name) {
        return view(catalog.ask(new Query.ShowVolume(name))).volume();
    }

    Answer.Volumes list(Query query) {
        return (Answer.Volumes) catalog.ask(query);
    }

    List<String> volumeNames(Query query) {
        return list(query).volumes().stream().map(VolumeRow::name).toList();
    }

    List<VolumeId> volumeIds(Query query) {
        return list(query).volumes().stream().map(VolumeRow::id).toList();
    }

    /** Returns the volumes without a coordinator that these servers are told to take over. */
    List<VolumeId> neglected(int... servers) {
        return IntStream.of(servers)
                .mapToObj(n -> volumeIds(new Query.ListNeglected(server(n))))
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the volumes that server n coordinates, and is told to read again. */
    List<VolumeId> replanned(int n) {
        return volumeIds(new Query.ListReplanned(server(n)));
    }

    Answer.Status status() {
        return (Answer.Status) catalog.ask(new Query.ShowStatus());
    }

    List<Problem> problemsOf(String... kinds) {
        return status().problems().stream()
                .filter(problem -> List.of(kinds).contains(problem.kind()))
                .toList();
    }

    /** Returns the kinds of the recorded cluster events, if their name matches a pattern. */
    List<NewsKind> eventKinds(String pattern) {
        return tables.news().rows().stream()
                .map(NewsRow::kind)
                .filter(kind -> kind.name().matches(pattern))
                .toList();
    }

    /** Returns the tables as an import of their export builds them. */
    Tables imported() {
        return importRows(exportRows(tables));
    }

    void beforeFinalization() {
        Cluster.undoFinalization(tables);
    }
}
