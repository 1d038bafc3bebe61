package io.ashlar.ops.process;

import static io.ashlar.common.rpc.Status.ABORTED;
import static io.ashlar.common.rpc.Status.ALREADY_EXISTS;
import static io.ashlar.common.rpc.Status.FAILED_PRECONDITION;
import static io.ashlar.common.rpc.Status.INVALID_ARGUMENT;
import static io.ashlar.common.rpc.Status.NOT_FOUND;
import static io.ashlar.common.rpc.Status.OUT_OF_RANGE;
import static io.ashlar.common.rpc.Status.UNIMPLEMENTED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.rpc.Status;
import io.ashlar.ops.csi.message.AccessMode;
import io.ashlar.ops.csi.message.Capability;
import io.ashlar.ops.csi.message.ControllerCalls;
import io.ashlar.ops.csi.message.ControllerCalls.Capacity;
import io.ashlar.ops.csi.message.ControllerCalls.CreateSnapshot;
import io.ashlar.ops.csi.message.ControllerCalls.CreateVolume;
import io.ashlar.ops.csi.message.ControllerCalls.Created;
import io.ashlar.ops.csi.message.ControllerCalls.Done;
import io.ashlar.ops.csi.message.ControllerCalls.GetCapacity;
import io.ashlar.ops.csi.message.ControllerCalls.OneVolume;
import io.ashlar.ops.csi.message.ControllerCalls.Publish;
import io.ashlar.ops.csi.message.ControllerCalls.Published;
import io.ashlar.ops.csi.message.ControllerCalls.Taken;
import io.ashlar.ops.csi.message.ControllerCalls.Unpublish;
import io.ashlar.ops.csi.message.IdentityCalls.Nothing;
import io.ashlar.ops.csi.message.IdentityCalls.PluginCapabilities;
import io.ashlar.ops.csi.message.IdentityCalls.Service;
import io.ashlar.ops.csi.message.NodeCalls;
import io.ashlar.ops.csi.message.Snapshot;
import io.ashlar.ops.csi.message.Volume;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Checks the CSI specification's rules for handling requests, without mounting anything. */
@ExtendWith(OnSharedCluster.class)
@Tag("long")
class CsiRulesIT {

    private static final long MIB = 1 << 20;
    private static final Capability ALONE = CsiDriver.mounted(AccessMode.SINGLE_NODE_WRITER, "");
    private static final Capability SHARED = CsiDriver.block(AccessMode.MULTI_NODE_MULTI_WRITER);
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Map<String, String> TWO = Map.of("mirrors", "2");

    private static CreateVolume create(
            String name, Volume.Range range, Map<String, String> parameters, Capability... uses) {
        return new CreateVolume(
                name,
                Optional.of(range),
                List.of(uses),
                parameters,
                Optional.empty(),
                Optional.empty(),
                Map.of());
    }

    private static CreateVolume copy(String name, Volume.Source source) {
        return new CreateVolume(
                name,
                Optional.empty(),
                List.of(ALONE),
                TWO,
                Optional.of(source),
                Optional.empty(),
                Map.of());
    }

    private static Volume made(CsiDriver driver, CreateVolume wanted) {
        return driver.call("Controller/CreateVolume", wanted, Created.class).volume().orElseThrow();
    }

    private static Publish publish(String volume, String node, Capability use, boolean readOnly) {
        return new Publish(volume, node, Optional.of(use), readOnly, Map.of());
    }

    private record Wrong(Status status, String method, Record request) {}

    @Test
    void wrongRequestsGetTheCodeOfTheSpecification(LocalCluster cluster, @TempDir Path scratch) {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            Volume.Range small = new Volume.Range(32 * MIB, 0);
            Volume there = made(driver, create("there", small, TWO, ALONE));
            assertEquals(there, made(driver, create("there", small, TWO, ALONE)), "one effect");
            Capability no = new Capability(Optional.empty(), Optional.empty(), Optional.empty());
            String create = "Controller/CreateVolume";
            String publish = "Controller/ControllerPublishVolume";
            String stage = "Node/NodeStageVolume";
            List<Wrong> all =
                    List.of(
                            new Wrong(INVALID_ARGUMENT, create, create("", small, TWO, ALONE)),
                            new Wrong(INVALID_ARGUMENT, create, create("v", small, TWO)),
                            new Wrong(INVALID_ARGUMENT, create, create("v", small, TWO, no)),
                            new Wrong(
                                    INVALID_ARGUMENT,
                                    create,
                                    create("v", small, Map.of("mirors", "2"), ALONE)),
                            new Wrong(
                                    INVALID_ARGUMENT,
                                    create,
                                    create("v", small, Map.of("mirrors", "many"), ALONE)),
                            new Wrong(
                                    INVALID_ARGUMENT,
                                    create,
                                    create(
                                            "v",
                                            small,
                                            TWO,
                                            CsiDriver.mounted(
                                                    AccessMode.MULTI_NODE_MULTI_WRITER, "ext4"))),
                            new Wrong(
                                    OUT_OF_RANGE,
                                    create,
                                    create("v", new Volume.Range(9 * MIB, 5 * MIB), TWO, ALONE)),
                            new Wrong(
                                    ALREADY_EXISTS,
                                    create,
                                    create("there", new Volume.Range(64 * MIB, 0), TWO, ALONE)),
                            new Wrong(NOT_FOUND, create, copy("v", snapshot("there@gone"))),
                            new Wrong(NOT_FOUND, create, copy("v", volume("gone"))),
                            new Wrong(
                                    INVALID_ARGUMENT, "Controller/DeleteVolume", new OneVolume("")),
                            new Wrong(
                                    NOT_FOUND,
                                    "Controller/ControllerGetVolume",
                                    new OneVolume("gone")),
                            new Wrong(NOT_FOUND, publish, publish("gone", "node:a", ALONE, false)),
                            new Wrong(NOT_FOUND, publish, publish("there", "other", ALONE, false)),
                            new Wrong(
                                    INVALID_ARGUMENT, publish, publish("there", "", ALONE, false)),
                            new Wrong(
                                    NOT_FOUND,
                                    "Controller/ControllerExpandVolume",
                                    new ControllerCalls.Expand(
                                            "gone", Optional.of(small), Optional.empty())),
                            new Wrong(
                                    INVALID_ARGUMENT,
                                    "Controller/ControllerExpandVolume",
                                    new ControllerCalls.Expand(
                                            "there", Optional.empty(), Optional.empty())),
                            new Wrong(
                                    ABORTED,
                                    "Controller/ListVolumes",
                                    new ControllerCalls.ListVolumes(0, "nonsense")),
                            new Wrong(
                                    ABORTED,
                                    "Controller/ListSnapshots",
                                    new ControllerCalls.ListSnapshots(0, "nonsense", "", "")),
                            new Wrong(
                                    NOT_FOUND,
                                    "Controller/CreateSnapshot",
                                    new CreateSnapshot("gone", "s", Map.of())),
                            new Wrong(
                                    FAILED_PRECONDITION,
                                    stage,
                                    new NodeCalls.Stage(
                                            "there",
                                            Map.of(),
                                            "/nowhere",
                                            Optional.of(ALONE),
                                            Map.of())),
                            new Wrong(
                                    NOT_FOUND,
                                    stage,
                                    new NodeCalls.Stage(
                                            "gone",
                                            Map.of(),
                                            "/nowhere",
                                            Optional.of(ALONE),
                                            Map.of())),
                            new Wrong(
                                    FAILED_PRECONDITION,
                                    "Node/NodePublishVolume",
                                    new NodeCalls.Publish(
                                            "there",
                                            Map.of(),
                                            "/nowhere",
                                            "/at",
                                            Optional.of(ALONE),
                                            false,
                                            Map.of())),
                            new Wrong(
                                    NOT_FOUND,
                                    "Node/NodeGetVolumeStats",
                                    new NodeCalls.Stats("there", "/nowhere", "")),
                            new Wrong(
                                    NOT_FOUND,
                                    "Node/NodeUnstageVolume",
                                    new NodeCalls.Leave("../" + scratch.getFileName(), "/nowhere")),
                            new Wrong(UNIMPLEMENTED, "Controller/GetSnapshot", new OneVolume("x")));
            List<String> other = new ArrayList<>();
            for (Wrong wrong : all) {
                Status status = driver.refused(wrong.method(), wrong.request());
                if (status != wrong.status()) {
                    other.add(status + " to " + wrong);
                }
            }
            assertEquals(List.of(), other);
            assertEquals(List.of("there"), volumes(driver, 0), "nothing was made");
        }
    }

    private static Volume.Source snapshot(String id) {
        return new Volume.Source(Optional.of(new Volume.OfSnapshot(id)), Optional.empty());
    }

    private static Volume.Source volume(String id) {
        return new Volume.Source(Optional.empty(), Optional.of(new Volume.OfVolume(id)));
    }

    /** Lists all volumes, in pages of at most {@code most} entries. */
    private static List<String> volumes(CsiDriver driver, int most) {
        List<String> names = new ArrayList<>();
        String next = "";
        do {
            ControllerCalls.Volumes page =
                    driver.call(
                            "Controller/ListVolumes",
                            new ControllerCalls.ListVolumes(most, next),
                            ControllerCalls.Volumes.class);
            assertTrue(most == 0 || page.entries().size() <= most);
            page.entries().forEach(entry -> names.add(entry.volume().orElseThrow().id()));
            next = page.next();
        } while (!next.isEmpty());
        return names;
    }

    @Test
    void whatIsThereIsListedCopiedAndGoes(LocalCluster cluster, @TempDir Path scratch) {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            Volume.Range small = new Volume.Range(32 * MIB, 0);
            made(driver, create("one", small, TWO, ALONE));
            CreateSnapshot wanted = new CreateSnapshot("one", "monday", Map.of());
            Snapshot taken = taken(driver, wanted);
            assertEquals(taken, taken(driver, wanted), "one effect");
            assertEquals(32 * MIB, made(driver, copy("two", snapshot(taken.id()))).capacityBytes());
            made(driver, copy("three", volume("one")));
            assertEquals(List.of("one", "three", "two"), volumes(driver, 2));
            assertEquals(
                    ALREADY_EXISTS,
                    driver.refused(
                            "Controller/CreateSnapshot",
                            new CreateSnapshot("two", "monday", Map.of())));

            assertEquals(
                    FAILED_PRECONDITION,
                    driver.refused("Controller/DeleteVolume", new OneVolume("one")));
            for (int i = 0; i < 2; i++) {
                driver.call(
                        "Controller/DeleteSnapshot",
                        new ControllerCalls.DeleteSnapshot(taken.id()),
                        Done.class);
                driver.call("Controller/DeleteVolume", new OneVolume("one"), Done.class);
            }
            assertEquals(List.of("three", "two"), volumes(driver, 0));
        }
    }

    /** Interrupted calls leave temporary snapshots behind that no caller knows about. */
    @Test
    void whatCopyingLeftBehindKeepsNoVolume(LocalCluster cluster, @TempDir Path scratch) {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            made(driver, create("one", new Volume.Range(32 * MIB, 0), TWO, ALONE));
            made(driver, copy("three", volume("one")));
            String digest = Program.run(LIMIT, "sh", "-c", "printf three | sha256sum | head -c 40");
            cluster.ashlar("snapshot", "create", "one@csi-source-" + digest);
            made(driver, copy("three", volume("one")));
            cluster.ashlarFails("snapshot", "delete", "one@csi-source-" + digest);

            cluster.ashlar("snapshot", "create", "one@csi-source-other");
            driver.call("Controller/DeleteVolume", new OneVolume("one"), Done.class);
            assertEquals(List.of("three"), volumes(driver, 0));
        }
    }

    /** With topology enabled, nothing is provisioned until the nodes have reported their zones. */
    @Test
    void thereIsNoTopologyUnasked(LocalCluster cluster, @TempDir Path scratch) {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            List<Service> services =
                    driver
                            .call(
                                    "Identity/GetPluginCapabilities",
                                    new Nothing(),
                                    PluginCapabilities.class)
                            .capabilities()
                            .stream()
                            .flatMap(capability -> capability.service().stream())
                            .toList();
            assertEquals(List.of(new Service(1)), services, "the controller, and nothing else");
            assertEquals(
                    Optional.empty(),
                    driver.call("Node/NodeGetInfo", new Nothing(), NodeCalls.Info.class)
                            .topology());
        }
    }

    private static Volume.Topology zone(String name) {
        return new Volume.Topology(Map.of("topology.csi.ashlar.io/zone", name));
    }

    private static CreateVolume createIn(Volume.Topology... requisite) {
        Volume.Wanted wanted = new Volume.Wanted(List.of(requisite), List.of());
        return new CreateVolume(
                "zoned",
                Optional.empty(),
                List.of(ALONE),
                TWO,
                Optional.empty(),
                Optional.of(wanted),
                Map.of());
    }

    private static long capacityIn(CsiDriver driver, String zone) {
        GetCapacity question = new GetCapacity(List.of(), TWO, Optional.of(zone(zone)));
        return driver.call("Controller/GetCapacity", question, Capacity.class).available();
    }

    /** Each server of the test cluster is in its own zone, which has the server's name. */
    @Test
    void topologyKeepsPodsWhereServersAre(LocalCluster cluster, @TempDir Path scratch) {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "server-2", "--topology")) {
            assertEquals(
                    Optional.of(zone("server-2")),
                    driver.call("Node/NodeGetInfo", new Nothing(), NodeCalls.Info.class)
                            .topology());
            assertEquals(0, capacityIn(driver, "far"));
            assertTrue(capacityIn(driver, "server-1") > 0);

            assertEquals(
                    Status.RESOURCE_EXHAUSTED,
                    driver.refused("Controller/CreateVolume", createIn(zone("far"))));
            assertEquals(List.of(), volumes(driver, 0));
            assertEquals(
                    List.of(zone("server-1"), zone("server-2"), zone("server-3")),
                    made(driver, createIn(zone("far"), zone("server-3"))).topology());
        }
    }

    private static Snapshot taken(CsiDriver driver, CreateSnapshot wanted) {
        return driver.call("Controller/CreateSnapshot", wanted, Taken.class)
                .snapshot()
                .orElseThrow();
    }

    @Test
    void oneNodeHasAVolumeUnlessItIsShared(LocalCluster cluster, @TempDir Path scratch) {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            made(driver, create("one", new Volume.Range(32 * MIB, 0), TWO, ALONE));
            String method = "Controller/ControllerPublishVolume";
            Published first =
                    driver.call(method, publish("one", "node:a", ALONE, false), Published.class);
            assertEquals(
                    first,
                    driver.call(method, publish("one", "node:a", ALONE, false), Published.class));
            assertEquals(
                    ALREADY_EXISTS, driver.refused(method, publish("one", "node:a", ALONE, true)));
            assertEquals(
                    FAILED_PRECONDITION,
                    driver.refused(method, publish("one", "node:b", ALONE, false)));
            assertEquals(
                    FAILED_PRECONDITION,
                    driver.refused("Controller/DeleteVolume", new OneVolume("one")));

            unpublish(driver, "node:a");
            unpublish(driver, "node:a");
            driver.call(method, publish("one", "node:a", SHARED, false), Published.class);
            driver.call(method, publish("one", "node:b", SHARED, false), Published.class);
            unpublish(driver, "");
            driver.call("Controller/DeleteVolume", new OneVolume("one"), Done.class);
            unpublish(driver, "node:a");
        }
    }

    /** The Kubernetes cluster that published the volume may no longer exist. */
    @Test
    void aVolumeIsTakenBackByHand(LocalCluster cluster, @TempDir Path scratch) {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            made(driver, create("one", new Volume.Range(32 * MIB, 0), TWO, ALONE));
            String method = "Controller/ControllerPublishVolume";
            driver.call(method, publish("one", "node:a", SHARED, false), Published.class);
            driver.call(method, publish("one", "node:b", SHARED, false), Published.class);
            cluster.ashlarFails("volume", "unpublish", "one", "--node", "c");
            cluster.ashlar("volume", "unpublish", "one", "--node", "a");
            assertTrue(cluster.ashlarFails("volume", "delete", "one", "--yes").contains("node:b"));
            cluster.ashlar("volume", "unpublish", "one");
            cluster.ashlar("volume", "delete", "one", "--yes");
        }
    }

    private static void unpublish(CsiDriver driver, String node) {
        driver.call("Controller/ControllerUnpublishVolume", new Unpublish("one", node), Done.class);
    }
}
