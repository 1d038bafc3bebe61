package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.assertContains;
import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.moveMirror;
import static io.ashlar.metadata.catalog.Cluster.server;
import static io.ashlar.metadata.catalog.ThinCluster.MIB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.SpaceRule;
import io.ashlar.metadata.model.MirrorReservation;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.ServerReport.DeviceSpace;
import io.ashlar.metadata.model.SpaceDemand;
import io.ashlar.metadata.model.SpaceLimits;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the space that background work may take. The balancer is off. Volume db has four extents of
 * 100 MiB on the servers 1 and 2. Server 3 has 1000 MiB, of which 350 are free: the space for two
 * of the extents, besides the 100 MiB that new work must leave.
 */
class SpaceRuleTest {

    private static final VolumePolicy TWO = new VolumePolicy(2, 1);

    private final ThinCluster cluster = new ThinCluster();
    private VolumeRow db;

    @BeforeEach
    void createAVolumeAndAddAServer() {
        cluster.add(1, "zone-1", 4000);
        cluster.add(2, "zone-2", 4000);
        cluster.done(new Command.SwitchBalancer(false));
        db = cluster.create("db", 4, TWO, () -> 100);
        cluster.foreign.put(device(30), 650 * MIB);
        cluster.add(3, "zone-3", 1000);
    }

    private void lose(int server) {
        cluster.expire(server);
        cluster.run(1);
        cluster.step(Duration.ofMinutes(11).toNanos());
    }

    private List<ExtentId> onServer3() {
        return db.extents().stream()
                .filter(extent -> cluster.devicesOf(extent).contains(device(30)))
                .toList();
    }

    private List<String> problems(String kind) {
        return cluster.problemsOf(kind).stream().map(Problem::message).toList();
    }

    private void assertProblem(String kind, String... parts) {
        List<String> messages = problems(kind);
        assertEquals(1, messages.size(), messages::toString);
        assertContains(messages.getFirst(), parts);
    }

    private void report(int server, SpaceDemand demand) {
        cluster.demands.put(server(server), demand);
        cluster.run(2);
    }

    private Answer.Space grants(int server) {
        return (Answer.Space) cluster.catalog.ask(new Query.ShowSpace(server(server)));
    }

    /** Creates an empty volume whose only mirror is on server 3. */
    private VolumeRow volumeOnServer3(String name) {
        VolumeRow volume = cluster.create(name, 1, new VolumePolicy(1, 1), () -> 0);
        MirrorId mirror = cluster.row(volume.extents().getFirst()).mirrors().getFirst();
        boolean copying = cluster.copying;
        cluster.copying = true;
        cluster.done(moveMirror(mirror, 30));
        cluster.settle();
        cluster.copying = copying;
        return volume;
    }

    private static SpaceDemand.Flatten flatten(VolumeRow clone, long mebibytes, boolean running) {
        return new SpaceDemand.Flatten(clone.id(), List.of(mebibytes * MIB), running);
    }

    private void reportFlattens(SpaceDemand.Flatten... flattens) {
        report(3, new SpaceDemand(List.of(flattens), List.of()));
    }

    @ParameterizedTest
    @ValueSource(longs = {16L << 20, 256L << 20, 100L << 30, 1L << 40, 15_000_000_000_000L})
    void workStopsWellBeforeSnapshotsAreDeleted(long usable) {
        SpaceLimits limits = new SpaceLimits(usable);
        long threshold = limits.nearlyFullBytes();

        assertTrue(SpaceRule.nearlyFull(space(usable, threshold - 1)));
        assertFalse(SpaceRule.nearlyFull(space(usable, threshold)));

        assertTrue(limits.headroomBytes() >= 2 * threshold);
        assertTrue(limits.startBytes() > limits.headroomBytes());
    }

    private static DeviceSpace space(long usable, long free) {
        return new DeviceSpace(device(10), usable - free, free);
    }

    @Test
    void aRepairTakesOnlyWhatFitsAndContinuesWhenThereIsSpace() {
        lose(2);
        cluster.run(30);

        assertEquals(2, onServer3().size());
        assertEquals(1, problems(ProblemKind.DEGRADED.id()).size());
        assertProblem(
                ProblemKind.WAITS_FOR_SPACE.id(),
                "the repair of volume 'db' waits for space: it needs 100MiB on device /disk/0 of server 'server-3', which has 50MiB available");

        cluster.foreign.clear();
        cluster.run(30);
        assertEquals(4, onServer3().size());
        assertEquals(List.of(), cluster.status().problems());
    }

    @Test
    void aNewLeaderCountsTheRepairsInFlight() {
        cluster.copying = false;
        lose(2);
        cluster.changeLeader();
        cluster.run(1);
        cluster.step(Duration.ofMinutes(11).toNanos());
        cluster.run(10);

        assertEquals(2, onServer3().size());
    }

    @Test
    void aRepairCountsUntilTheReportsShowIt() {
        cluster.copying = false;
        lose(2);
        for (ExtentId id : onServer3()) {
            cluster.addMember(cluster.mirrorOn(id, 30));
        }
        cluster.run(2);

        assertEquals(2, onServer3().size());
    }

    @Test
    void sizesAreEstimatedIfTheReportsDoNotListThem() {
        cluster.sampleSizes(0);
        lose(2);
        cluster.run(30);

        assertEquals(2, onServer3().size());
    }

    @Test
    void aRaisedMirrorCountWaitsForSpace() {
        assertInstanceOf(
                Answer.Volume.class,
                cluster.catalog.submit(
                        new Command.ConfigureVolume(db.id(), db.policy(), new VolumePolicy(3, 1))));
        cluster.run(30);

        assertEquals(2, onServer3().size());
        assertProblem(
                ProblemKind.WAITS_FOR_SPACE.id(), "the repair of volume 'db' waits for space");
    }

    @Test
    void aDrainWaitsForSpace() {
        cluster.drainServer(2);
        cluster.run(30);

        assertEquals(2, onServer3().size());
        assertEquals(0, problems(ProblemKind.DEGRADED.id()).size());
        assertProblem(
                ProblemKind.STUCK.id(), "2 of its mirrors", "it needs 100MiB", "50MiB available");
    }

    @Test
    void aMoveCannotTakeTheSpaceOfARepair() {
        VolumeRow other = cluster.create("other", 1, TWO, () -> 100);
        cluster.copying = false;
        cluster.catalog.submit(
                new Command.ConfigureVolume(db.id(), db.policy(), new VolumePolicy(3, 1)));
        cluster.run(1);

        MirrorId mirror = cluster.mirrorOn(other.extents().getFirst(), 10);
        cluster.refused(ErrorCode.NO_SPACE, moveMirror(mirror, 30));
    }

    @Test
    void aNewMirrorNeedsRoomForTheRestOfARewrite() {
        ExtentId rewritten = db.extents().getFirst();
        RewriteAttempt attempt = new RewriteAttempt(cluster.tables, db.id());
        assertInstanceOf(
                Answer.Rewrites.class,
                cluster.catalog.submit(attempt.start(RewriteAttempt.BACKUP, false)));
        cluster.done(attempt.update(RewriteProgress.Phase.PREPARING, 200 * MIB, 0, ""));

        Command move = moveMirror(cluster.mirrorOn(rewritten, 10), 30);
        assertContains(cluster.rejected(move).message(), "it needs 300MiB");

        lose(2);
        cluster.run(30);
        assertEquals(db.extents().subList(1, 3), onServer3());
    }

    @Test
    void aRepairCannotTakeTheSpaceOfAMove() {
        VolumeRow other = cluster.create("other", 1, TWO, () -> 200);
        cluster.copying = false;
        MirrorId mirror = cluster.mirrorOn(other.extents().getFirst(), 10);
        cluster.done(moveMirror(mirror, 30));
        cluster.drainServer(2);
        cluster.run(10);

        assertEquals(List.of(), onServer3());
    }

    @Test
    void aNewMirrorThatRunsOutOfSpaceIsDroppedButAReturningOneIsKept() {
        cluster.copying = false;
        lose(2);
        List<ExtentId> started = onServer3();
        report(
                3,
                new SpaceDemand(
                        List.of(),
                        List.of(
                                new SpaceDemand.RefusedCopy(
                                        cluster.mirrorOn(started.getFirst(), 30), true),
                                new SpaceDemand.RefusedCopy(
                                        cluster.mirrorOn(started.getLast(), 30), false))));
        cluster.run(10);

        assertEquals(List.of(started.getLast()), onServer3());
        assertEquals(Set.of(device(10), device(20)), cluster.devicesOf(started.getFirst()));
        assertProblem(
                ProblemKind.WAITS_FOR_SPACE.id(), "the resync of volume 'db' waits for space");

        cluster.run(30);
        assertEquals(2, onServer3().size());
    }

    /** Server 2 returns, and its device refuses the catch-up of the returned mirror. */
    private MirrorId returnWithoutSpace() {
        cluster.copying = false;
        cluster.foreign.put(device(20), 3350 * MIB);
        ExtentId extent = db.extents().getFirst();
        MirrorId stale = cluster.mirrorOn(extent, 20);
        cluster.removeMember(stale);
        report(2, new SpaceDemand(List.of(), List.of(new SpaceDemand.RefusedCopy(stale, false))));
        cluster.run(2);
        return stale;
    }

    @Test
    void aReturningMirrorWithoutSpaceIsReplacedOnADeviceWithRoom() {
        returnWithoutSpace();
        ExtentId extent = db.extents().getFirst();
        assertEquals(List.of(), grants(2).awaited());
        assertEquals(Set.of(device(10), device(20), device(30)), cluster.devicesOf(extent));

        cluster.addMember(cluster.mirrorOn(extent, 30));
        cluster.run(2);
        assertEquals(Set.of(device(10), device(30)), cluster.devicesOf(extent));
    }

    @Test
    void aReturningMirrorWaitsIfNoDeviceHasRoom() {
        cluster.foreign.put(device(30), 850 * MIB);
        returnWithoutSpace();

        assertEquals(List.of(), cluster.row(db.extents().getFirst()).retiring());
        assertProblem(
                ProblemKind.WAITS_FOR_SPACE.id(), "the resync of volume 'db' waits for space");
    }

    @Test
    void aReturningMirrorForWhichWritesWaitGetsTheHeadroomBeforeItIsReplaced() {
        assertInstanceOf(
                Answer.Volume.class,
                cluster.catalog.submit(
                        new Command.ConfigureVolume(
                                db.id(), db.policy(), db.policy().withMinCopies(2))));
        MirrorId stale = returnWithoutSpace();
        assertTrue(grants(2).awaited().contains(stale));
        assertEquals(List.of(), grants(1).awaited());
        assertEquals(List.of(), onServer3());

        cluster.foreign.put(device(20), 3600 * MIB);
        cluster.run(4);
        assertEquals(List.of(db.extents().getFirst()), onServer3());
    }

    @Test
    void aShortageNamesTheDeviceAndCountsTheCopiesInFlight() {
        VolumeRow clone = volumeOnServer3("clone");
        assertEquals(Optional.empty(), shortage(clone, 250));

        cluster.copying = false;
        lose(2);
        assertEquals(
                Optional.of(
                        "it needs 51MiB on device /disk/0 of server 'server-3', which has 50MiB available (350MiB free, less 100MiB kept for clients and 200MiB reserved for other work)"),
                shortage(clone, 51));

        cluster.foreign.put(device(30), 1000 * MIB);
        cluster.run(2);
        assertEquals(Optional.empty(), shortage(clone, 0));
    }

    @Test
    void aRewriteReservesAgainstAllOtherWork() {
        VolumeRow other = volumeOnServer3("other");
        VolumeRow volume = volumeOnServer3("rewritten");
        RewriteAttempt attempt = new RewriteAttempt(cluster.tables, volume.id());
        cluster.accepted(attempt.start(RewriteAttempt.BACKUP, true));
        cluster.accepted(attempt.update(RewriteProgress.Phase.PREPARING, 300 * MIB, 100 * MIB, ""));

        assertEquals(Optional.empty(), shortage(volume, 250));
        assertTrue(shortage(other, 51).isPresent());
        MirrorId mirror = cluster.mirrorOn(volume.extents().getFirst(), 30);
        assertEquals(
                List.of(new MirrorReservation(device(30), mirror, 300 * MIB, 200 * MIB)),
                grants(3).reservations());
        assertEquals(List.of(), grants(1).reservations());
        assertTrue(
                Agenda.of(
                                cluster.tables,
                                LeaderView.NOTHING,
                                0,
                                Optional.empty(),
                                LeaderView.NOTHING.avoided())
                        .called()
                        .contains(server(3)));

        lose(2);
        assertEquals(List.of(), onServer3());
    }

    private Optional<String> shortage(VolumeRow volume, long mebibytes) {
        return SpaceRule.shortage(
                cluster.tables, cluster.leader(), volume, List.of(mebibytes * MIB));
    }

    @Test
    void flattensThatDoNotFitTogetherTakeTurns() {
        VolumeRow first = volumeOnServer3("first");
        VolumeRow second = volumeOnServer3("second");

        reportFlattens(flatten(second, 200, false), flatten(first, 200, false));
        assertEquals(Set.of(first.id()), grants(3).flattens().keySet());
        assertProblem(
                ProblemKind.WAITS_FOR_SPACE.id(),
                "the flatten of volume 'second' waits for space: it needs 200MiB");

        reportFlattens(flatten(second, 200, true), flatten(first, 200, false));
        assertEquals(Set.of(second.id()), grants(3).flattens().keySet());
    }

    @Test
    void aRunningFlattenStopsOnlyForTheHeadroom() {
        VolumeRow clone = volumeOnServer3("clone");

        reportFlattens(flatten(clone, 280, false));
        assertEquals(Set.of(), grants(3).flattens().keySet());
        reportFlattens(flatten(clone, 280, true));
        assertEquals(Set.of(clone.id()), grants(3).flattens().keySet());
        reportFlattens(flatten(clone, 290, true));
        assertEquals(Set.of(), grants(3).flattens().keySet());
    }

    @Test
    void onlyTheRepairOfALastCopyTakesTheSpaceOfAFlatten() {
        cluster.copying = false;
        reportFlattens(flatten(volumeOnServer3("clone"), 200, true));

        cluster.drainServer(2);
        cluster.run(10);
        assertEquals(List.of(), onServer3());

        lose(2);
        assertEquals(2, onServer3().size());
        assertEquals(Set.of(), grants(3).flattens().keySet());
    }
}
