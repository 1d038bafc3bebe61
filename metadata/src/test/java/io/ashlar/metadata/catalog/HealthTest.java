package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.assertContains;
import static io.ashlar.metadata.catalog.Cluster.cloneSnapshot;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.holder;
import static io.ashlar.metadata.catalog.Cluster.observed;
import static io.ashlar.metadata.catalog.Cluster.releaseLease;
import static io.ashlar.metadata.catalog.Cluster.server;
import static io.ashlar.metadata.catalog.Cluster.spaceReport;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.catalog.rules.MaintenanceRule;
import io.ashlar.metadata.model.DeviceChecks;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.FailureTolerance;
import io.ashlar.metadata.model.FailureTolerance.Limit;
import io.ashlar.metadata.model.FlushedPosition;
import io.ashlar.metadata.model.InSyncMirror;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.MaintenanceWindow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.Verdict;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumeFault.Kind;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeState;
import io.ashlar.metadata.model.VolumeView;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the model of health. The simulator compares it with what clients get. */
class HealthTest extends CatalogFixture {

    private static final MasterId MASTER = new MasterId("2026", "0123456789abcdef");

    private final Map<Integer, ServerReport> reports = new HashMap<>();
    private final Set<Integer> down = new HashSet<>();

    @BeforeEach
    void everyServerReports() {
        registerServers(3);
        for (int n = 1; n <= 3; n++) {
            free(n, GIB);
            checks(n, List.of(), List.of());
            keys(n, Set.of(MASTER));
        }
    }

    private void report(int n, UnaryOperator<ServerReport> change) {
        reports.put(n, change.apply(reports.getOrDefault(n, ServerReport.NONE)));
        heartbeat(n, reports.get(n));
    }

    private void free(int n, long bytes) {
        report(
                n,
                old ->
                        spaceReport(n, GIB, bytes)
                                .withMasterKeys(old.masterKeys())
                                .withLoad(old.load()));
    }

    private void checks(int n, List<DeviceId> hung, List<MirrorId> suspects) {
        report(
                n,
                old ->
                        old.withLoad(
                                old.load()
                                        .withDeviceChecks(
                                                new DeviceChecks(
                                                        List.of(device(n)), hung, suspects))));
    }

    private void keys(int n, Set<MasterId> keys) {
        report(n, old -> old.withMasterKeys(keys));
    }

    private void losePower(int... servers) {
        for (int n : servers) {
            checks(
                    n,
                    List.of(),
                    tables.locations().rows().stream()
                            .filter(at -> at.server().equals(server(n)))
                            .map(LocationRow::mirror)
                            .toList());
        }
    }

    @Override
    void expire(int n) {
        down.add(n);
        super.expire(n);
    }

    private VolumeView create(String name, VolumePolicy policy) {
        return Cluster.view(accepted(createVolume(name, 2 << 20, 1 << 20, policy)));
    }

    private VolumeView create(String name, int mirrors) {
        return create(name, new VolumePolicy(mirrors, 1));
    }

    private VolumeView encrypted(String name, int mirrors) {
        WrappedKey key = new WrappedKey(UUID.randomUUID(), MASTER, "c2VhbGVk");
        return create(name, new VolumePolicy(mirrors, 1).withKey(Optional.of(key)));
    }

    private VolumeView cloneOf(VolumeView parent, String name, int mirrors) {
        VolumeRow row = parent.volume();
        SnapshotRow planned = plannedSnapshot(row.name(), "s");
        accepted(acquireLease(row.id(), 1));
        takeAt(planned, 1);
        accepted(releaseLease(row.id(), 1, 1));
        return Cluster.view(accepted(cloneSnapshot(row.name(), "s", name, mirrors)));
    }

    private int serverOfFirstMirror(VolumeView view) {
        ServerId server = location(view.extents().getFirst().mirrors().getFirst()).server();
        return IntStream.rangeClosed(1, 3)
                .filter(n -> server(n).equals(server))
                .findFirst()
                .orElseThrow();
    }

    private VolumeCondition condition(VolumeView view) {
        return ((Answer.Conditions)
                        catalog.ask(new Query.ShowConditions(List.of(view.volume().id()))))
                .conditions()
                .getFirst();
    }

    private List<Kind> faults(VolumeView view) {
        return condition(view).faults().stream().map(VolumeFault::kind).toList();
    }

    private FailureTolerance tolerance(VolumeView view) {
        return condition(view).tolerance().orElseThrow();
    }

    private List<String> problems(String kind) {
        return problemsOf(kind).stream().map(Problem::subject).toList();
    }

    private List<String> listed(VolumeState state) {
        Query query =
                new Query.ListVolumes(true, new VolumeSelection("", Optional.of(state), "", 0));
        return volumeNames(query);
    }

    private List<String> toTakeOver() {
        return neglected(1, 2, 3).stream().map(id -> row(id).name()).toList();
    }

    @Test
    void aHealthyVolumeSurvivesAllButOneOfItsServers() {
        VolumeView db = create("db", new VolumePolicy(3, 1).withMinCopies(2));

        assertEquals(
                new VolumeCondition(
                        db.volume().id(),
                        3,
                        3,
                        3,
                        List.of(),
                        Optional.of(new FailureTolerance(2, 1, Limit.MIRRORS, List.of(), 0)),
                        Optional.empty()),
                condition(db));
        assertEquals(List.of(), status().problems());
    }

    @Test
    void afterAPowerCutAVolumeWaitsForItsDeadServer() {
        VolumeView db = create("db", 3);
        losePower(1, 2);
        expire(3);

        VolumeFault fault = condition(db).outage().orElseThrow();
        assertEquals(Kind.POWER_LOSS, fault.kind());
        assertEquals(List.of(server(3)), fault.servers());
        assertEquals(2, fault.mirrors().size(), "one for each extent");
        assertEquals(Optional.empty(), condition(db).tolerance());
        assertEquals(List.of("db"), listed(VolumeState.UNAVAILABLE));
        assertEquals(List.of("db"), problems(ProblemKind.UNAVAILABLE.id()));
        assertEquals(List.of(), toTakeOver(), "the takeover would wait");
    }

    @Test
    void aMirrorThatLostPowerIsNoCopyAndIsResyncedWithoutAClient() {
        VolumeView db = create("db", 3);
        losePower(1, 2);

        assertEquals(
                new FailureTolerance(0, 0, Limit.MIRRORS, List.of(server(3)), 0), tolerance(db));
        assertEquals(List.of("db"), listed(VolumeState.DEGRADED));
        assertEquals(
                List.of(1, 2), List.of(status().volumesDegraded(), status().extentsBelowPolicy()));
        assertEquals(List.of("db"), toTakeOver());
    }

    @Test
    void ifAllMirrorsLostPowerTheVolumeNeedsEveryServer() {
        VolumeView db = create("db", 3);
        losePower(1, 2, 3);

        assertEquals(Verdict.YES, condition(db).readable());
        assertEquals(List.of(server(1), server(2), server(3)), tolerance(db).critical());
        assertEquals(List.of("db"), toTakeOver());
    }

    @Test
    void theLastTrustedMirrorMayNotEnterMaintenance() {
        create("db", 3);
        MaintenanceRule healthy = new MaintenanceRule(tables, group(List.of()).view(), server(3));
        assertEquals(Optional.empty(), healthy.risk(MaintenanceWindow.Check.SPARE_COPY));
        losePower(1, 2);

        String risk =
                new MaintenanceRule(tables, group(List.of()).view(), server(3))
                        .risk(MaintenanceWindow.Check.SPARE_COPY)
                        .orElseThrow();
        assertContains(risk, "would keep 0 of 3 copies", "lost power");
    }

    @Test
    void whatNoServerHasReportedIsUnknown() {
        VolumeView db = create("db", 3);
        report(1, _ -> ServerReport.NONE);
        assertEquals(
                List.of(Verdict.YES, Verdict.UNKNOWN),
                List.of(condition(db).readable(), condition(db).writable()));
        assertEquals(Optional.empty(), condition(db).tolerance());

        losePower(2);
        expire(3);
        assertEquals(Verdict.UNKNOWN, condition(db).readable());
    }

    @Test
    void mirrorsBeyondATruncatedReportAreUnknown() {
        List<MirrorId> first =
                LongStream.rangeClosed(1, DeviceChecks.MAX_SUSPECTS)
                        .mapToObj(MirrorId::new)
                        .toList();
        DeviceChecks truncated = new DeviceChecks(List.of(), List.of(), first);

        assertTrue(truncated.covers(first.getLast()));
        assertFalse(truncated.covers(new MirrorId(DeviceChecks.MAX_SUSPECTS + 1)));
        assertTrue(
                new DeviceChecks(List.of(), List.of(), first.subList(0, 9))
                        .covers(new MirrorId(99)));
    }

    @Test
    void aCloneIsOnlyAsAvailableAsItsAncestors() {
        VolumeView base = create("base", 1);
        VolumeView leaf = cloneOf(cloneOf(base, "middle", 3), "leaf", 3);
        assertEquals(
                List.of(0, Limit.PARENT),
                List.of(tolerance(leaf).reads(), tolerance(leaf).limit()));

        expire(serverOfFirstMirror(base));

        VolumeFault fault = condition(leaf).outage().orElseThrow();
        assertEquals(List.of(Kind.NO_PARENT, "base@s"), List.of(fault.kind(), fault.subject()));
        assertEquals(List.of("base", "leaf", "middle"), listed(VolumeState.UNAVAILABLE));
        assertEquals(List.of("base", "leaf", "middle"), problems(ProblemKind.UNAVAILABLE.id()));
    }

    @Test
    void aCloneOnOtherServersThanItsParentIsCountedAmongManyHealthyVolumes() {
        VolumeView base = Cluster.view(accepted(Cluster.createVolume("base", 1 << 20, 1)));
        int home = serverOfFirstMirror(base);
        accepted(new Command.DrainServer(server(home), true));
        cloneOf(base, "clone", 1);
        IntStream.range(0, 30).forEach(i -> create("v" + i, 2));

        expire(home);

        assertEquals(new Answer.Outages(2, 0), catalog.ask(new Query.CountOutages()));
    }

    @Test
    void aParentThatLostPowerStillServesItsSnapshot() {
        VolumeView base = create("base", 3);
        losePower(1, 2);
        VolumeView clone = cloneOf(base, "clone", 3);
        expire(3);

        assertEquals(List.of(), faults(clone));
        assertEquals(1, tolerance(clone).reads());
    }

    @Test
    void aServerWithoutTheKeyCannotTakeOver() {
        VolumeView secret = encrypted("secret", 3);
        keys(1, Set.of());
        keys(2, Set.of(new MasterId("old", "1111111111111111")));

        assertEquals(
                new FailureTolerance(0, 0, Limit.KEY, List.of(server(3)), 0), tolerance(secret));
        assertEquals(
                List.of(server(1).name(), server(2).name()),
                problems(ProblemKind.KEY_MISSING.id()));

        keys(3, Set.of());
        assertEquals(List.of(Kind.NO_KEY), faults(secret));
        assertEquals(List.of("secret"), problems(ProblemKind.UNAVAILABLE.id()));

        accepted(new Command.DeleteVolume("secret", true).permanently());
        assertEquals(List.of(), status().problems());
    }

    @Test
    void aFullDeviceStopsWritesOnly() {
        VolumeView db = create("db", 3);
        free(2, 1 << 20);

        assertEquals(
                List.of(Verdict.YES, Verdict.NO),
                List.of(condition(db).readable(), condition(db).writable()));
        assertEquals(List.of(server(2) + ":/disk/2"), problems(ProblemKind.DEVICE_FULL.id()));
        assertEquals(new Answer.Outages(0, 1), catalog.ask(new Query.CountOutages()));
    }

    @Test
    void aFullDeviceCountsOnlyWhereItsMirrorIsWritten() {
        VolumeView db = create("db", 3);
        VolumeView other = create("other", 3);
        free(2, 0);
        assertEquals(new Answer.Outages(0, 2), catalog.ask(new Query.CountOutages()));

        accepted(acquireLease(other.volume().id(), 1));
        for (ExtentRow extent : other.extents()) {
            List<MirrorId> kept =
                    other.locations().values().stream()
                            .filter(at ->
                                    at.extent().equals(extent.id())
                                            && !at.server().equals(server(2)))
                            .map(LocationRow::mirror)
                            .sorted()
                            .toList();
            applied(new Command.Activate(extent.id(), 1, extent.setVersion(), kept, 1, false));
        }

        assertEquals(
                List.of(Verdict.NO, Verdict.YES),
                List.of(condition(db).writable(), condition(other).writable()));
        assertEquals(new Answer.Outages(0, 1), catalog.ask(new Query.CountOutages()));
    }

    @Test
    void aMirrorOnAHungDeviceIsNotUsable() {
        VolumeView db = create("db", 3);
        VolumeView strict = create("strict", new VolumePolicy(3, 3));
        checks(1, List.of(device(1)), List.of());
        assertEquals(List.of(Kind.HUNG), faults(strict), "a takeover drops the mirror");
        accepted(acquireLease(strict.volume().id(), 2));

        assertEquals(List.of(Kind.HUNG), faults(db));
        assertEquals(1, tolerance(db).reads());
        assertEquals(List.of(Kind.WAITS_FOR_DEVICE, Kind.HUNG), faults(strict));
        assertEquals(List.of(server(1).name()), problems(ProblemKind.DEVICE_HUNG.id()));
        assertEquals(List.of("db", "strict"), problems(ProblemKind.DEGRADED.id()));
    }

    @Test
    void aFullDeviceThatHangsStillStopsWrites() {
        VolumeView db = create("db", 3);
        accepted(acquireLease(db.volume().id(), 2));
        free(1, 0);
        checks(1, List.of(device(1)), List.of());

        assertEquals(List.of(Kind.DEVICE_FULL, Kind.HUNG), faults(db));
    }

    private GroupState group(List<String> peers) {
        Map<ServerId, ServerReport> live = new HashMap<>();
        reports.forEach((n, report) -> live.put(server(n), report));
        down.forEach(n -> live.remove(server(n)));
        return new GroupState(peers, "m1", 0, Duration.ZERO, observed(live));
    }

    private void moveTo(int n, String host) {
        Command.RegisterServer old = Cluster.register(n, 1);
        expire(n);
        down.remove(n);
        accepted(
                new Command.RegisterServer(
                        old.server(),
                        old.identity(),
                        2,
                        old.zone(),
                        new HostPort(host, 7200 + n),
                        new HostPort(host, 10800 + n),
                        old.devices()));
    }

    private FailureTolerance tolerance(VolumeView view, List<String> peers, Set<String> peersDown) {
        Answer answer =
                Reader.answer(
                        tables,
                        group(peers),
                        () -> peersDown,
                        new Query.ShowConditions(List.of(view.volume().id())));
        return ((Answer.Conditions) answer).conditions().getFirst().tolerance().orElseThrow();
    }

    @Test
    void aMachineFailsWithAllItsServersAndPeers() {
        VolumeView db = create("db", 3);
        IntStream.rangeClosed(1, 3).forEach(n -> moveTo(n, "10.0.0." + n));
        List<String> apart = List.of("m1@10.0.1.1:7100", "m2@10.0.1.2:7100", "m3@10.0.1.3:7100");
        List<String> shared = List.of("m1@10.0.0.1:7100", "m2@10.0.0.2:7100", "m3@10.0.0.3:7100");

        assertEquals(
                new FailureTolerance(2, 1, Limit.MIRRORS, List.of(), 1),
                tolerance(db, apart, Set.of()));
        assertEquals(
                new FailureTolerance(1, 1, Limit.METADATA, List.of(), 1),
                tolerance(db, shared, Set.of()));
        Set<String> third = Set.of(shared.getLast());
        assertEquals(
                new FailureTolerance(0, 0, Limit.METADATA, List.of(server(1), server(2)), 0),
                tolerance(db, shared, third));
        Answer.Status status =
                (Answer.Status)
                        Reader.answer(tables, group(shared), () -> third, new Query.ShowStatus());
        assertEquals(
                List.of("m3"),
                status.problems().stream()
                        .filter(p -> p.kind().equals(ProblemKind.PEER_DOWN.id()))
                        .map(Problem::subject)
                        .toList());
    }

    @Test
    void twoServersOnOneMachineFailTogether() {
        VolumeView db = create("db", 3);
        moveTo(1, "10.0.0.1");
        moveTo(2, "10.0.0.1");
        moveTo(3, "10.0.0.3");

        assertEquals(1, tolerance(db, List.of("m1@10.0.1.1:7100"), Set.of()).reads());
    }

    @Test
    void everyServerThatAVolumeNeedsIsCritical() {
        VolumeView secret = encrypted("secret", 1);
        Set<ServerId> needed = new TreeSet<>();
        secret.locations().values().forEach(at -> needed.add(at.server()));
        int other =
                IntStream.rangeClosed(1, 3)
                        .filter(n -> !needed.contains(server(n)))
                        .findFirst()
                        .orElseThrow();
        IntStream.rangeClosed(1, 3).filter(n -> n != other).forEach(n -> keys(n, Set.of()));
        needed.add(server(other));

        assertEquals(
                new FailureTolerance(0, 0, Limit.SEVERAL, List.copyOf(needed), 0),
                tolerance(secret));
    }

    @Test
    void noMoreVolumesAreTakenOverWhileTheFirstOnesRecover() {
        IntStream.range(0, 300).forEach(i -> create("v" + i, 3));
        losePower(1);
        List<String> first = toTakeOver();
        assertEquals(256, first.size());

        for (String name : first) {
            accepted(acquireLease(tables.names().get(name).orElseThrow(), 2));
        }
        assertEquals(List.of(), toTakeOver());
    }

    /** Takes over a volume with all its members, in a new epoch that starts at this seq. */
    private void activate(VolumeView view, long firstSeq) {
        VolumeId id = view.volume().id();
        Answer.LeaseGranted grant = (Answer.LeaseGranted) accepted(acquireLease(id, 1));
        for (ExtentRow row : grant.view().extents()) {
            applied(
                    new Command.Activate(
                            row.id(),
                            grant.epoch(),
                            row.setVersion(),
                            row.inSync(),
                            firstSeq,
                            row.overridden()));
        }
        accepted(releaseLease(id, 1, grant.epoch()));
    }

    private void resume(VolumeView view) {
        for (ExtentId id : view.volume().extents()) {
            accepted(
                    overrideOnFirstServer(id)
                            .accepting(Command.OverrideInSync.Loss.UNFLUSHED_WRITES));
        }
    }

    private Command.OverrideInSync overrideOnFirstServer(ExtentId extent) {
        ExtentRow row = row(extent);
        MirrorId mirror = mirrorOnServer(extent, 1);
        return new Command.OverrideInSync(
                extent,
                row.setVersion(),
                mirror,
                "op",
                "power cut",
                1,
                Command.OverrideInSync.Loss.FLUSHED_WRITES);
    }

    @ParameterizedTest
    @CsvSource({"1, UNKNOWN", "5, YES"})
    void aParentSnapshotIsInDoubtOnlyIfAnOverrideWentBackBeforeIt(long firstSeq, Verdict readable) {
        VolumeView base = create("base", 3);
        VolumeView clone = cloneOf(base, "clone", 3);
        activate(base, 1);
        expire(3);
        resume(base);
        LongStream.range(0, 2 * ExtentRow.MOST_EPOCHS).forEach(i -> activate(base, firstSeq + i));

        assertEquals(readable, condition(clone).readable());
    }

    @Test
    void aResumeNeverPromotesAMirrorThatWasRolledBack() {
        VolumeView db = create("db", 3);
        activate(db, 1);
        expire(2);
        expire(3);
        Command.OverrideInSync listed = overrideOnFirstServer(db.volume().extents().getFirst());
        InSyncMirror member =
                new InSyncMirror(
                        listed.mirror(),
                        db.volume().id(),
                        listed.setVersion(),
                        FlushedPosition.NONE);
        accepted(new Command.ReportRollback(holder(1, 1), device(1), List.of(member)));

        Answer.Rejected refused =
                rejected(listed.accepting(Command.OverrideInSync.Loss.UNFLUSHED_WRITES));
        assertContains(refused.message(), "could lose flushed writes");
    }
}
