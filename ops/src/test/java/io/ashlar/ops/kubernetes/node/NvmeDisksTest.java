package io.ashlar.ops.kubernetes.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SubsystemNqn;
import io.ashlar.grpc.CallFailure;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.host.NvmeHostKeys;
import io.ashlar.ops.kubernetes.publish.NvmeTarget;
import io.ashlar.ops.kubernetes.publish.Publishing;
import io.ashlar.ops.testing.FaultyClient;
import io.ashlar.ops.testing.MemoryCluster;
import io.ashlar.ops.testing.SealedTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Attaches a volume through a fake sysfs. No address is contacted. */
class NvmeDisksTest {

    private static final String HOST = Publishing.nvmeNodeId("worker-1");
    private static final String NQN =
            "nqn.2026-12.io.ashlar:00000000-0000-0000-0000-000000000001:7";
    private static final SubsystemNqn SUBSYSTEM = SubsystemNqn.parse(NQN).orElseThrow();
    private static final String A = "127.0.0.1";
    private static final String B = "127.0.0.2";
    private static final String C = "127.0.0.3";
    private static final String D = "127.0.0.4";
    private static final Map<String, String> CONTEXT = context("db:1");

    private final Path root;
    private final Path device;
    private final FakeNvmeKernel kernel;
    private final NvmeDisks disks;

    private Supplier<Optional<List<HostPort>>> metadata = () -> Optional.of(addresses(A, B, C));
    private int queries;

    NvmeDisksTest(@TempDir Path root) throws IOException {
        this.root = root;
        device = root.resolve("dev/nvme1n1");
        kernel = new FakeNvmeKernel(root);
        disks = newProcess();
    }

    private NvmeDisks newProcess() {
        return newProcess(new NodeKey(NodeKey.Mode.OFF, HOST, new FaultyClient(), kernel));
    }

    private NvmeDisks newProcess(NodeKey key) {
        return new NvmeDisks(
                new NvmeHost(root, kernel),
                HOST,
                new NvmeNotes(root.resolve("notes")),
                (_, _) -> {
                    queries++;
                    return metadata.get();
                },
                key,
                Duration.ZERO);
    }

    private static List<HostPort> addresses(String... ips) {
        return Stream.of(ips).map(ip -> new HostPort(ip, 4420)).toList();
    }

    private static Map<String, String> context(String export) {
        return new NvmeTarget(export, SUBSYSTEM, SUBSYSTEM.namespaceUuid(), addresses(A, D))
                .context();
    }

    private Path attach() {
        return disks.attach("db", CONTEXT, false);
    }

    private void metadataIsDown() {
        metadata =
                () -> {
                    throw new StorageException(ErrorCode.UNAVAILABLE, "no leader");
                };
    }

    private static void assertFails(ErrorCode code, String message, Executable call) {
        StorageException error = assertThrows(StorageException.class, call);
        assertEquals(code, error.code());
        assertTrue(String.valueOf(error.getMessage()).contains(message), error.getMessage());
    }

    @Test
    void connectsEveryCurrentPathAndFindsTheDeviceByItsUuid() {
        assertEquals(device, attach());
        assertEquals(List.of(A, B, C), kernel.paths());
        assertEquals(
                "transport=tcp,traddr=127.0.0.1,trsvcid=4420,nqn="
                        + NQN
                        + ",hostnqn=nqn.2026-12.io.ashlar:node:worker-1:1,hostid=a7345a19-6c0b-3600-8627-bd7be2e41aed"
                        + ",nr_io_queues=1,reconnect_delay=2,ctrl_loss_tmo=-1,fast_io_fail_tmo=300",
                kernel.connects.getFirst());
    }

    @Test
    void aNewProcessFindsAndDetachesTheVolume() {
        attach();
        NvmeDisks next = newProcess();
        next.repair();
        assertEquals(Optional.of(new Disks.Disk(device, "db:1", Optional.of(7L))), next.find("db"));
        assertEquals(3, kernel.connects.size());
        next.detach("db");
        next.detach("db");
        assertEquals(List.of(), kernel.paths());
        assertEquals(Optional.empty(), next.find("db"));
        assertFalse(next.isLost("db"));
    }

    @Test
    void usesThePublishedAddressesWithoutTheMetadataGroup() {
        metadataIsDown();
        attach();
        assertEquals(List.of(A, D), kernel.paths());
    }

    @Test
    void refusesAPublicationThatHasEnded() {
        metadata = Optional::empty;
        assertFails(ErrorCode.FENCED, "db:1 has ended", this::attach);
        assertEquals(List.of(), kernel.connects);
    }

    @Test
    void needsOneServerAndAddsTheOthersLater() {
        kernel.down.addAll(List.of(A, B, C));
        assertFails(ErrorCode.UNAVAILABLE, "127.0.0.2:4420: Connection refused", this::attach);
        kernel.down.remove(B);
        assertEquals(device, attach());
        kernel.down.clear();
        disks.repair();
        assertEquals(List.of(A, B, C), kernel.paths());
        queries = 0;
        disks.repair();
        assertEquals(0, queries);
    }

    @Test
    void resumesAnAttachmentWhoseDeviceWasLate() throws IOException {
        kernel.scans = false;
        assertFails(ErrorCode.UNAVAILABLE, "no device yet", this::attach);
        kernel.write(root.resolve("sys/class/nvme/nvme1/rescan_controller"), "1");
        assertEquals(device, newProcess().attach("db", CONTEXT, false));
        assertEquals(3, kernel.connects.size());
    }

    @Test
    void neverReusesTheControllersOfAnEarlierPublication() {
        attach();
        assertEquals(root.resolve("dev/nvme2n1"), disks.attach("db", context("db:3"), false));
        assertTrue(kernel.connects.getLast().contains(",hostnqn=" + HOST + ":3,"));
    }

    @Test
    void removesTheDeviceOfAnEarlierPublicationThatItHasNoRecordOf() throws IOException {
        attach();
        Files.delete(root.resolve("notes/db.nvme"));
        kernel.deletes = false;
        Supplier<Path> again = () -> disks.attach("db", context("db:3"), false);
        assertFails(ErrorCode.UNAVAILABLE, "still connected", again::get);
        assertEquals(3, kernel.connects.size());
        assertEquals(Optional.empty(), disks.find("db"));
        kernel.deletes = true;
        assertEquals(root.resolve("dev/nvme2n1"), again.get());
    }

    @Test
    void runsNoActionOnADeviceThatIsNoLongerTheVolumes() throws IOException {
        DeviceReservations reservations = new DeviceReservations(disks);
        FakeNvmeKernel.put(attach(), "");
        List<String> done = new ArrayList<>();
        reservations.during("db", device, () -> done.add("first"));
        disks.detach("db");
        assertFails(
                ErrorCode.UNAVAILABLE,
                "was removed",
                () -> reservations.during("db", device, () -> done.add("second")));
        assertEquals(List.of("first"), done);
    }

    @Test
    void followsAServerToItsNewAddress() throws IOException {
        attach();
        kernel.stop(A);
        disks.repair();
        assertEquals(List.of(A, B, C), kernel.paths());
        metadata = () -> Optional.of(addresses(D, C));
        disks.repair();
        assertEquals(List.of(B, C, D), kernel.paths(), "a live path stays");
    }

    @Test
    void addsANewlyListedServerAlthoughAllPathsWork() {
        attach();
        metadata = () -> Optional.of(addresses(A, B, D));
        queries = 0;
        for (int check = 0; check < NvmeDisks.CHECKS_PER_REFRESH; check++) {
            disks.repair();
        }
        assertEquals(1, queries);
        assertEquals(4, new NvmeHost(root, kernel).controllers(_ -> true).size());
    }

    @Test
    void keepsTheDeviceWhileAllServersMove() throws IOException {
        attach();
        for (String ip : List.of(A, B, C)) {
            kernel.stop(ip);
        }
        metadata = () -> Optional.of(addresses(D));
        kernel.scans = false;
        disks.repair();
        disks.repair();
        assertEquals(List.of(C, D), kernel.paths());
        kernel.write(root.resolve("sys/class/nvme/nvme4/rescan_controller"), "1");
        disks.repair();
        assertEquals(List.of(D), kernel.paths());
        assertEquals(device, disks.find("db").orElseThrow().device());
    }

    @Test
    void disconnectsARevokedVolumeButNotWhileTheMetadataGroupIsDown() throws IOException {
        attach();
        kernel.stop(A);
        metadataIsDown();
        disks.repair();
        assertEquals(List.of(A, B, C), kernel.paths());
        assertFalse(disks.isLost("db"));

        metadata = Optional::empty;
        disks.repair();
        assertTrue(disks.isLost("db"));
        metadata = () -> Optional.of(addresses(B));
        disks.repair();
        assertEquals(List.of(), kernel.paths());
    }

    @Test
    void remembersAVolumeUntilItsControllersAreGone() {
        attach();
        kernel.deletes = false;
        assertFails(ErrorCode.UNAVAILABLE, "still connected", () -> disks.detach("db"));
        kernel.deletes = true;
        disks.detach("db");
        assertEquals(List.of(), kernel.paths());
    }

    @Test
    void leavesTheControllersOfAnotherHostNqnAlone() {
        attach();
        new NvmeHost(root, kernel)
                .connect(SUBSYSTEM, HOST + "x:1", new HostPort(D, 4420), NvmeCredential.NONE);
        disks.detach("db");
        assertEquals(List.of(D), kernel.paths());
        assertFails(ErrorCode.IN_USE, "nvme disconnect -n " + NQN, this::attach);
        assertEquals(List.of(D), kernel.paths());
        assertEquals(Optional.empty(), disks.find("db"));
    }

    @Test
    void growsByRescanning() {
        attach();
        assertFails(ErrorCode.UNAVAILABLE, "new size", () -> disks.grow("db", 2 << 20));
        kernel.sectors = 4096;
        disks.grow("db", 2 << 20);
        disks.grow("db", 2 << 20);
    }

    @Test
    void saysWhatTheKernelLacks() throws IOException {
        FakeNvmeKernel.put(root.resolve("sys/module/nvme_core/parameters/multipath"), "N");
        assertFails(ErrorCode.WRONG_VERSION, "nvme_core.multipath=Y", this::attach);
        Files.delete(root.resolve("dev/nvme-fabrics"));
        assertFails(ErrorCode.UNAVAILABLE, "run 'modprobe nvme-tcp'", this::attach);
    }

    @Test
    void refusesInputThatCouldAddOptionsOrLeaveItsDirectory() {
        Map<String, String> context = new HashMap<>(CONTEXT);
        context.put("subsystem", NQN + ",hostnqn=other");
        assertThrows(CallFailure.class, () -> disks.attach("db", context, false));
        assertFails(ErrorCode.INVALID, "--node", () -> Publishing.nvmeNodeId("a,tls"));
        assertEquals(
                223,
                NvmeTarget.of(context("db:" + "9".repeat(18)))
                        .hostNqn(Publishing.nvmeNodeId("a".repeat(177)))
                        .length());
        assertThrows(CallFailure.class, () -> disks.attach("db", context("db:1,tls"), false));
        assertFails(ErrorCode.INVALID, "--node", () -> Publishing.nvmeNodeId("a".repeat(178)));
        assertFails(ErrorCode.NOT_FOUND, "no volume", () -> disks.detach("../db"));
    }

    @Test
    void refusesAPublishContextForTheOtherProtocol() {
        assertThrows(CallFailure.class, () -> disks.attach("db", Map.of("export", "db:1"), false));
        assertThrows(CallFailure.class, () -> Publishing.nbdExport(CONTEXT));
    }

    @Test
    void onlyADeviceThatDidNotExistIsDeclaredNew() {
        attach();
        newProcess().attach("db", CONTEXT, false);
        assertEquals(List.of(device), kernel.declaredNew);
    }

    @ParameterizedTest
    @CsvSource({"DHCHAP, tls_key", "TLS, tls_configured_key", "TLS, tls_key"})
    void aKeyIsAddedAndRotatedWithoutLosingTheDevice(NodeKey.Mode mode, String tlsAttribute) {
        kernel.tlsAttribute = tlsAttribute;
        MemoryCluster cluster = new MemoryCluster(() -> 0);
        Optional<TlsFiles> tls = Optional.of(SealedTls.create(root.resolve("tls")));
        ClusterAccess access = ClusterAccess.over(cluster, () -> tls);
        NvmeHostKeys keys = new NvmeHostKeys(access);
        attach();
        NvmeDisks next = newProcess(new NodeKey(mode, HOST, access, kernel));
        next.repair();
        next.repair();
        assertEquals(6, kernel.connects.size());
        assertTrue(
                kernel.connects
                        .getLast()
                        .contains(mode == NodeKey.Mode.TLS ? ",tls," : "=DHHC-1:"));

        keys.rotate(HOST);
        kernel.down.addAll(List.of(B, C)); // their old controllers still work
        for (int check = 0; check < NvmeDisks.CHECKS_PER_REFRESH; check++) {
            next.repair();
        }
        assertEquals(List.of(A, B, C), kernel.paths());
        assertFalse(keys.get(HOST).confirmed());

        kernel.down.clear();
        next.repair();
        next.repair();
        assertTrue(keys.get(HOST).confirmed());
        assertEquals(9, kernel.connects.size());
        assertEquals(List.of(A, B, C), kernel.paths());
        assertEquals(device, next.find("db").orElseThrow().device());
        next.detach("db");
        assertEquals(Map.of(), kernel.list());
    }
}
