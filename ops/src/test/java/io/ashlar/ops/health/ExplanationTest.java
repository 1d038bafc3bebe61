package io.ashlar.ops.health;

import static io.ashlar.ops.testing.MemoryCluster.device;
import static io.ashlar.ops.testing.MemoryCluster.registration;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Command.OfferedDevice;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Advice;
import io.ashlar.metadata.model.DeviceChecks;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Remedy;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.testing.MemoryCluster;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the diagnoses of volumes and servers against the tables of a real catalog. */
class ExplanationTest {

    private static final long GIB = 1L << 30;

    private final MemoryCluster catalog = new MemoryCluster(() -> 0);

    @BeforeEach
    void threeServersAndAVolumeOnTwoOfThem() {
        for (int i = 1; i <= 3; i++) {
            catalog.register(i, "server-" + i, "zone-" + i, device(i, "/disk" + i, GIB));
        }
        catalog.create("db", 64 << 20, 2);
        reportKeys(Set.of());
    }

    private static ServerId server(int number) {
        return new ServerId("server-" + number);
    }

    private VolumeView view() {
        return ((Answer.Volume) catalog.ask(new Query.ShowVolume("db"))).view();
    }

    private ClusterTables cluster() {
        return ClusterTables.ask(catalog);
    }

    private List<ExaminedVolume> examined(List<VolumeView> views) {
        return ExaminedVolume.ask(catalog, views.stream().map(view -> view.volume().id()).toList());
    }

    private Explanation volume() {
        return VolumeDiagnosis.ask(catalog, view(), cluster());
    }

    /** The server of the volume's first or second mirror. */
    private ServerId holderOf(int mirror) {
        MirrorId id = view().extents().getFirst().mirrors().get(mirror);
        return Objects.requireNonNull(view().locations().get(id)).server();
    }

    private void expire(ServerId server) {
        long nonce = Long.parseLong(server.name().substring("server-".length()));
        catalog.submit(new Command.ExpireServer(server, nonce));
    }

    /** The second mirror misses a write, while the first one's server coordinates. */
    private void leaveTheSecondBehind() {
        ServerId server = holderOf(0);
        long nonce = Long.parseLong(server.name().substring("server-".length()));
        Answer.LeaseGranted grant =
                (Answer.LeaseGranted)
                        catalog.submit(
                                new Command.AcquireLease(
                                        view().volume().id(), new Holder(server, nonce), false));
        ExtentRow extent = view().extents().getFirst();
        catalog.submit(
                new Command.ChangeMembers(
                        List.of(
                                new Command.RemoveMember(
                                        extent.id(),
                                        grant.epoch(),
                                        extent.setVersion(),
                                        extent.mirrors().get(1)))));
    }

    private List<Finding> findingsWith(Problem... problems) {
        return ClusterDiagnosis.of(cluster().with(List.of(problems)), List.of()).stream()
                .flatMap(explanation -> explanation.findings().stream())
                .toList();
    }

    @Test
    void aKindOfANewerLeaderIsShownWithItsRemedyAsText() {
        List<Finding> findings =
                findingsWith(
                        new Problem(
                                "later-kind", "server-1", "run 'ashlar server drain server-1'"));
        String shown = "run 'ashlar server drain server-1'";
        assertEquals(List.of(new Finding(Urgency.NOTICE, shown, "", "", "")), findings);
        assertEquals(List.of(), findings.getFirst().remedies());
    }

    @Test
    void aCommandInAQuotedErrorIsNoRemedy() {
        String error =
                Stream.of(Remedy.Action.values())
                        .map(action -> remedy(action, "7"))
                        .toList()
                        .toString();
        Remedy own = remedy(Remedy.Action.FLATTEN, "1");
        for (ProblemKind kind : ProblemKind.values()) {
            List<List<Remedy>> expected = remedies(kind.of("server-1", Advice.of("run %s", own)));
            assertEquals(
                    expected,
                    remedies(kind.of("server-1", Advice.of("%s: run %s", error, own))),
                    kind.id());
        }
        assertEquals(
                List.of(List.of(own)),
                remedies(ProblemKind.STUCK.of("server-1", Advice.of("%s: run %s", error, own))));
    }

    private static Remedy remedy(Remedy.Action action, String argument) {
        return new Remedy(action, Collections.nCopies(action.arity(), argument));
    }

    private List<List<Remedy>> remedies(Problem... problems) {
        return findingsWith(problems).stream().map(Finding::remedies).toList();
    }

    @Test
    void aCommandInAPathIsNoRemedy() {
        String path = "/'ashlar server remove server-1'";
        catalog.register(4, "server-4", "zone-4", device(4, path, GIB));
        report(4, 0, Set.of());
        assertEquals(List.of(List.of()), remedies(cluster().problems().toArray(Problem[]::new)));
    }

    @Test
    void statesTheFaultToleranceOfAHealthyVolume() {
        assertEquals(Urgency.HEALTHY, volume().urgency());
        assertEquals(List.of(), volume().findings());
        assertEquals("The volume tolerates the failure of 1 more server.", volume().outlook());
    }

    @Test
    void namesTheNvmePathsOfAPublishedVolumeAndThoseThatAreDown() {
        reportKeys(Set.of());
        for (int i = 1; i <= 2; i++) {
            Optional<HostPort> address = Optional.of(new HostPort("127.0.0.1", 4420 + i));
            catalog.submit(new Command.AdvertiseNvme(new Holder(server(i), i), address));
        }
        assertEquals("The volume tolerates the failure of 1 more server.", volume().outlook());
        catalog.submit(new Command.PublishVolume("db", "nqn.host", false, false));
        assertEquals(List.of(), volume().findings());
        assertTrue(
                volume().outlook()
                        .endsWith("at 127.0.0.1:4421 (server-1), 127.0.0.1:4422 (server-2)."),
                volume().outlook());

        expire(server(1));
        assertEquals("127.0.0.1:4421 (server-1) is down", finding("1 of 2 paths").why());
        catalog.submit(new Command.AdvertiseNvme(new Holder(server(2), 2), Optional.empty()));
        assertEquals(Urgency.STOPPED, finding("NVMe hosts have no path").urgency());
    }

    @Test
    void anIdleVolumeOnADeadServerIsAtRisk() {
        ServerId gone = holderOf(1);
        expire(gone);
        assertEquals(Urgency.AT_RISK, volume().urgency());
        Finding finding = volume().findings().getFirst();
        assertTrue(finding.what().contains(gone.name()), finding.what());
        assertTrue(finding.doing().contains("1 minute"), finding.doing());
        assertTrue(volume().outlook().contains(holderOf(0).name()), volume().outlook());
    }

    @Test
    void namesTheServerThatResyncsAMirror() {
        leaveTheSecondBehind();
        Finding finding = volume().findings().getFirst();
        assertEquals(
                holderOf(0) + " is copying the missing blocks to " + holderOf(1) + ".",
                finding.doing());
    }

    @Test
    void reportsAReplacementMirrorInProgress() {
        ServerId gone = holderOf(1);
        expire(gone);
        ExtentRow extent = view().extents().getFirst();
        List<ServerId> holders = List.of(holderOf(0), holderOf(1));
        int free =
                List.of(1, 2, 3).stream()
                        .filter(i -> !holders.contains(server(i)))
                        .findFirst()
                        .orElseThrow();
        catalog.submit(
                new Command.PlanMirrors(
                        extent.id(),
                        extent.planVersion(),
                        extent.mirrors(),
                        List.of(extent.mirrors().get(1)),
                        Optional.of(new DeviceId(new UUID(4, free)))));
        Finding missing = finding(gone + " is unreachable");
        assertTrue(missing.doing().contains("A replacement mirror"), missing.doing());
        Finding fresh = finding(server(free) + " is not in sync");
        assertTrue(fresh.why().contains("it is a new mirror"), fresh.why());
    }

    @Test
    void aVolumeWhoseKeyNoServerHasIsNamedWithItsMasterKey() {
        MasterId master = new MasterId("2026", "0123456789abcdef");
        reportKeys(Set.of(master));
        WrappedKey key = new WrappedKey(new UUID(8, 8), master, "c2VhbGVk");
        catalog.submit(
                new Command.CreateVolume(
                        new UUID(6, 6),
                        "secret",
                        64 << 20,
                        0,
                        new VolumePolicy(2, 1).withKey(Optional.of(key))));
        VolumeView secret = ((Answer.Volume) catalog.ask(new Query.ShowVolume("secret"))).view();
        assertEquals(Urgency.HEALTHY, VolumeDiagnosis.ask(catalog, secret, cluster()).urgency());
        reportKeys(Set.of());
        Explanation locked = VolumeDiagnosis.ask(catalog, secret, cluster());
        assertEquals(Urgency.STOPPED, locked.urgency());
        assertTrue(locked.findings().getFirst().why().contains("'2026'"), locked::toString);
        List<Explanation> troubles =
                ClusterDiagnosis.of(cluster(), examined(List.of(secret, view())));
        assertEquals(
                1,
                troubles.stream().filter(one -> one.subject().equals("cluster")).count(),
                troubles::toString);
        assertTrue(
                troubles.getFirst().findings().getFirst().what().contains("secret"),
                troubles::toString);
        assertEquals(Urgency.HEALTHY, volume().urgency());
    }

    /** Sends a heartbeat from each server that reports these master keys. */
    private void reportKeys(Set<MasterId> keys) {
        for (int i = 1; i <= 3; i++) {
            report(i, GIB, keys);
        }
    }

    private void report(int number, long free, Set<MasterId> keys) {
        report(number, number, new DeviceId(new UUID(4, number)), free, keys);
    }

    private void report(int number, long nonce, DeviceId device, long free, Set<MasterId> keys) {
        var space = new ServerReport.DeviceSpace(device, GIB - free, free);
        var checks = new DeviceChecks(List.of(device), List.of(), List.of(), List.of());
        ServerReport report =
                new ServerReport("1", List.of(), List.of(space))
                        .withLevel(ServerReport.LEVEL)
                        .withMasterKeys(keys)
                        .withLoad(ServerLoad.NONE.withDeviceChecks(checks));
        catalog.ask(new Query.Heartbeat(server(number), nonce, report));
    }

    private Finding finding(String what) {
        return volume().findings().stream()
                .filter(finding -> finding.what().contains(what))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aVolumeWithoutItsLastWritesIsStopped() {
        leaveTheSecondBehind();
        expire(holderOf(0));
        assertEquals(Urgency.STOPPED, volume().urgency());
        Finding finding = volume().findings().getFirst();
        assertTrue(finding.todo().contains("Restart " + holderOf(0)), finding.todo());
        assertTrue(finding.todo().contains("ashlar volume override"), finding.todo());
    }

    @Test
    void clientsDoNotWaitForAServerWhoseMirrorLacksWrites() {
        leaveTheSecondBehind();
        expire(holderOf(0));
        expire(holderOf(1));
        assertEquals(
                List.of(Urgency.STOPPED, Urgency.DEGRADED),
                volume().findings().stream().map(Finding::urgency).toList());
        Finding waited = volume().findings().getFirst();
        assertTrue(waited.what().endsWith("are on " + holderOf(0)), waited.what());
        Finding stale = volume().findings().getLast();
        assertTrue(stale.todo().startsWith("Restarting it does not unblock I/O"), stale.todo());
    }

    @Test
    void theLeaderDecidesWhetherAVolumeIsStoppedIfTheTablesAreOlder() {
        ClusterTables allUp = cluster();
        expire(holderOf(0));
        expire(holderOf(1));
        assertEquals(Urgency.STOPPED, VolumeDiagnosis.ask(catalog, view(), allUp).urgency());

        ClusterTables allDown = cluster();
        for (int i = 1; i <= 3; i++) {
            catalog.submit(new Command.ReturnServer(server(i), i));
        }
        reportKeys(Set.of());
        assertNotEquals(Urgency.STOPPED, VolumeDiagnosis.ask(catalog, view(), allDown).urgency());
    }

    @Test
    void serversThatFailedTogetherAreOneFinding() {
        expire(holderOf(0));
        expire(holderOf(1));
        Finding finding = volume().findings().getFirst();
        assertEquals(1, volume().findings().size());
        assertTrue(finding.what().contains(holderOf(0).name()), finding.what());
        assertTrue(finding.what().contains(holderOf(1).name()), finding.what());
        assertTrue(finding.todo().startsWith("Restart them"), finding.todo());
    }

    /** All mirrors are in sync, and clients get ENOSPC. */
    @Test
    void reportsAFullDeviceWithHealthyVolumes() {
        ServerId server = holderOf(0);
        int number = Integer.parseInt(server.name().substring("server-".length()));
        report(number, 4096, Set.of());
        List<Explanation> troubles = ClusterDiagnosis.of(cluster(), List.of());
        assertEquals(1, troubles.size(), troubles::toString);
        assertTrue(
                troubles.getFirst().findings().getFirst().what().endsWith("writes are refused"),
                troubles::toString);
        assertEquals(1, ClusterDiagnosis.of(cluster(), examined(List.of(view()))).size());
        assertEquals(Urgency.AT_RISK, volume().urgency());
    }

    @Test
    void saysThatARepairHasNoSpace() {
        expire(holderOf(1));
        for (int number = 1; number <= 3; number++) {
            report(number, GIB / 20, Set.of());
        }

        String volume = volume().toString();
        assertTrue(volume.contains("the repair of volume 'db' waits for space: it needs"), volume);
        assertFalse(volume.contains("the mirror is rebuilt on another server"), volume);
        String all = ClusterDiagnosis.of(cluster(), examined(List.of(view()))).toString();
        assertTrue(all.contains("wait for space"), all);
    }

    /** The replacement is a new device at the same path. */
    @Test
    void aDiskThatWasReplacedIsNotToBeReplacedAgain() {
        ServerId server = holderOf(1);
        int number = Integer.parseInt(server.name().substring("server-".length()));
        expire(server);
        OfferedDevice disk =
                new OfferedDevice(new DeviceId(new UUID(4, 44)), "/disk" + number, GIB);
        catalog.submit(registration(number, number + 10, "zone", disk));
        report(number, number + 10, disk.id(), GIB, Set.of());
        Finding finding = volume().findings().getFirst();
        assertTrue(finding.why().contains("has failed"), finding.why());
        assertTrue(finding.todo().startsWith("The disk has already been replaced"), finding.todo());
    }

    @Test
    void aServerSaysWhichVolumesItsLossWouldStop() {
        leaveTheSecondBehind();
        Explanation one =
                ServerDiagnosis.ask(catalog, holderOf(0), cluster(), List.of(view().volume().id()));
        assertTrue(one.outlook().contains("db would stop"), one.outlook());
        Explanation other =
                ServerDiagnosis.ask(catalog, holderOf(1), cluster(), List.of(view().volume().id()));
        assertTrue(other.outlook().endsWith("stay available."), other.outlook());
    }

    @Test
    void reportsAServerOnceWithAllAffectedVolumes() {
        catalog.submit(
                new Command.CreateVolume(
                        new UUID(6, 6), "log", 64 << 20, 0, new VolumePolicy(3, 1)));
        ServerId gone = holderOf(1);
        expire(gone);
        List<VolumeView> all =
                Stream.of("db", "log")
                        .map(name ->
                                ((Answer.Volume) catalog.ask(new Query.ShowVolume(name))).view())
                        .toList();
        List<Explanation> troubles = ClusterDiagnosis.of(cluster(), examined(all));
        assertEquals(
                List.of("server " + gone), troubles.stream().map(Explanation::subject).toList());
        assertEquals(
                List.of(
                        gone
                                + " is down: db has only one usable mirror; log has reduced"
                                + " redundancy"),
                troubles.getFirst().findings().stream().map(Finding::what).toList());
        assertEquals(Urgency.AT_RISK, troubles.getFirst().urgency());
    }

    @Test
    void aServerWithoutMirrorsMayLeave() {
        ServerId third =
                List.of(server(1), server(2), server(3)).stream()
                        .filter(s -> !s.equals(holderOf(0)) && !s.equals(holderOf(1)))
                        .findFirst()
                        .orElseThrow();
        Explanation one =
                ServerDiagnosis.ask(catalog, third, cluster(), List.of(view().volume().id()));
        assertEquals(Urgency.HEALTHY, one.urgency());
        assertEquals("It holds no mirrors and can be stopped safely.", one.outlook());
    }

    @Test
    void saysThatWritesWaitBelowTheMinimumOfCopies() {

        VolumePolicy policy = view().volume().policy();
        catalog.submit(
                new Command.ConfigureVolume(view().volume().id(), policy, policy.withMinCopies(2)));
        assertEquals(
                "The volume tolerates the failure of 1 more server. Writes would wait after the failure of 1 server.",
                volume().outlook());

        expire(holderOf(1));

        Finding finding = volume().findings().getFirst();
        assertEquals(Urgency.STOPPED, finding.urgency());
        assertEquals("writes wait: 1 of the 2 required copies is in sync", finding.what());
        assertTrue(finding.todo().contains("'ashlar volume set db --min-copies 1'"));
        Overview overview = Overview.ask(catalog, List::of);
        assertEquals(
                "writes to db wait: too few copies are in sync",
                overview.troubles().getFirst().findings().getFirst().what());
        assertEquals(
                List.of(ProblemKind.WRITES_WAIT.id(), ProblemKind.DEGRADED.id()),
                overview.cluster().problems().stream().map(Problem::kind).toList());
    }

    @Test
    void namesTheDrainCommandForASlowDevice() {
        reportKeys(Set.of());
        LocationRow at =
                Objects.requireNonNull(
                        view().locations().get(view().extents().getFirst().mirrors().getFirst()));
        catalog.submit(new Command.SetDeviceSlow(at.device(), true, "its reads take 200 ms"));

        Finding finding = volume().findings().getFirst();
        assertTrue(finding.what().endsWith(" of " + at.server() + " is slow"));
        assertTrue(finding.todo().contains("'ashlar device drain " + at.server() + " /disk"));
        assertEquals(
                List.of(finding), Overview.ask(catalog, List::of).troubles().getFirst().findings());
    }
}
