package io.ashlar.ops.kubernetes.share;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import csi.v1.Csi.ControllerPublishVolumeRequest;
import csi.v1.Csi.ControllerUnpublishVolumeRequest;
import csi.v1.Csi.VolumeCapability;
import csi.v1.Csi.VolumeCapability.AccessMode.Mode;
import csi.v1.Csi.VolumeCapability.MountVolume;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.ops.json.Json;
import io.ashlar.ops.kubernetes.CsiRequests;
import io.ashlar.ops.kubernetes.MemoryApi;
import io.ashlar.ops.kubernetes.claim.Kubernetes;
import io.ashlar.ops.kubernetes.client.Events;
import io.ashlar.ops.kubernetes.client.Kind;
import io.ashlar.ops.kubernetes.client.LostNode;
import io.ashlar.ops.kubernetes.client.Metadata;
import io.ashlar.ops.kubernetes.client.PersistentVolumes;
import io.ashlar.ops.kubernetes.client.Ref;
import io.ashlar.ops.kubernetes.nfs.NfsServer;
import io.ashlar.ops.kubernetes.nfs.Share;
import io.ashlar.ops.kubernetes.publish.Publishing;
import io.ashlar.ops.kubernetes.service.ClusterCalls;
import io.ashlar.ops.kubernetes.service.Methods;
import io.ashlar.ops.kubernetes.service.OperationLocks;
import io.ashlar.ops.testing.MemoryCluster;
import io.ashlar.ops.volume.VolumePublication;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

class SharesTest {

    private static final MountVolume EXT4 =
            MountVolume.newBuilder()
                    .setFsType("ext4")
                    .addAllMountFlags(List.of("noatime,nconnect=2"))
                    .build();

    private final MemoryCluster cluster = MemoryCluster.withTwoVolumes();
    private final MemoryApi api = new MemoryApi();
    private final AtomicLong enforced = new AtomicLong();
    private final ShareStore store =
            new ShareStore(api, "ashlar", _ -> enforced.get(), Duration.ZERO);
    private Instant now = Instant.now();
    private boolean trustedNetwork = true;
    private Shares shares = controller("old");

    SharesTest() {
        heartbeat("n1", "10.0.0.1");
        heartbeat("n2", "10.0.0.2");
    }

    private Shares controller(String image) {
        ObjectNode template = Json.MAPPER.createObjectNode();
        template.withArray("/spec/containers").addObject().put("image", image);
        return new Shares(cluster, store, template, trustedNetwork, () -> now);
    }

    private void heartbeat(String node, String... addresses) {
        cluster.ask(new Query.NodeHeartbeat(node, List.of(addresses)));
    }

    private String publish(String node) {
        return Objects.requireNonNull(
                shares.publish("data", node, "node:" + node, EXT4, false).get(NfsServer.ADDRESS));
    }

    private ObjectNode object(Kind kind) {
        return api.get(store.ref(kind, "data")).orElseThrow();
    }

    private Share share() {
        return store.find("data").orElseThrow();
    }

    private void startServer() {
        api.put(
                store.ref(Kind.POD, "data"),
                "{'spec': {'nodeName': 'n1'}, 'status': {'podIP': '10.1.0.1'}}");
    }

    private static void assertFails(ErrorCode code, String cause, Runnable call) {
        StorageException failure = assertThrows(StorageException.class, call::run);
        assertEquals(code, failure.code());
        assertTrue(String.valueOf(failure.getMessage()).contains(cause), failure::getMessage);
    }

    @Test
    void allNodesGetOneServerWhichUsesTheVolumeUnderItsOwnId() {
        api.put(
                Kind.PERSISTENT_VOLUME.named("", "static"),
                "{'spec': {'storageClassName': 'gold', 'csi': {'driver': 'csi.ashlar.io', 'volumeHandle': 'data'}}}");
        assertEquals(publish("n1"), publish("n2"));
        assertEquals(Set.of("n1", "n2"), share().clients().keySet());
        JsonNode volume = object(Kind.PERSISTENT_VOLUME);
        assertEquals(Optional.of("data+server"), PersistentVolumes.handle(volume));
        assertTrue(PersistentVolumes.failsOver(volume));
        assertEquals("Retain", volume.at("/spec/persistentVolumeReclaimPolicy").asString());
        assertEquals("[\"dirsync\",\"noatime\"]", volume.at("/spec/mountOptions").toString());
        assertEquals("gold", object(Kind.CLAIM).at("/spec/storageClassName").asString());
        assertEquals(Map.of(), new Kubernetes(api).bindings());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    node-gateway-router-lrp-ifaddrs | {"default":{"ipv4":"100.99.0.4/16","ipv6":"fd97::4/64"},"tenant":{"ipv4":"100.65.0.4/16"}} | 10.0.0.1 | 100.99.0.4 fd97::4
                    node-gateway-router-lrp-ifaddr  | {"ipv4":"100.64.0.5/16"}  | 10.0.0.1   | 100.64.0.5
                    node-gateway-router-lrp-ifaddr  | {"ipv4":"*"}              | 10.0.0.1   | ''
                    node-gateway-router-lrp-ifaddrs | {"default":               | 10.0.0.1   | ''
                    node-id                         | 260                       | 10.0.0.1   | 100.64.1.4 fd98::104
                    node-id                         | 260                       | 100.66.0.2 | fd98::104
                    node-id                         | 260                       | fd98:0:0:7::2 | 100.64.1.4
                    node-id                         | -1                        | 10.0.0.1   | ''
                    """)
    void aNodeOfOvnIsAlsoAdmittedFromItsJoinAddresses(
            String annotation, String value, String own, String joined) {
        heartbeat("n1", own);
        ObjectNode node = api.put(Kind.NODE.named("", "n1"), "{}");
        Metadata.annotations(node).put("k8s.ovn.org/" + annotation, value);
        api.update(Kind.NODE, node);

        publish("n1");
        heartbeat("n1"); // as with a new leader
        shares.checkAll();

        assertEquals(
                Set.of((own + " " + joined).strip().split(" ", -1)),
                Set.copyOf(Objects.requireNonNull(share().clients().get("n1")).addresses()));
    }

    @Test
    void aNodeIsUnpublishedOnlyWhenTheServerRefusesIt() {
        publish("n1");
        publish("n2");
        startServer();
        enforced.set(share().version());
        for (int call = 0; call < 2; call++) {
            assertFails(
                    ErrorCode.UNAVAILABLE,
                    "has not confirmed",
                    () -> shares.unpublish("data", Optional.of("n2")));
        }
        enforced.set(share().version());
        assertTrue(shares.unpublish("data", Optional.of("n2")));
        assertEquals(Set.of("n1"), share().clients().keySet());
        assertFails(ErrorCode.IN_USE, "shared with [n1]", () -> shares.remove("data"));
    }

    @ParameterizedTest
    @CsvSource({"waiting,0,true", "waiting,1,false", "running,0,false"})
    void aServerThatCannotStartAdmitsNobody(String state, long answer, boolean expected) {
        publish("n1");
        startServer();
        enforced.set(answer);
        api.put(
                store.ref(Kind.POD, "data"),
                "{'status': {'startTime': '2026-01-01T00:00:00Z', 'containerStatuses': [{'state': {'%s': {}}}]}}"
                        .formatted(state));
        assertEquals(expected, store.isEnforced(share()));
    }

    private Methods publishing() {
        Methods methods = new Methods();
        new Publishing(
                        new ClusterCalls(cluster, Optional::empty),
                        new OperationLocks(),
                        shares,
                        Optional.of(api))
                .addTo(methods);
        return methods;
    }

    @Test
    void withoutConsentNoNodeIsAddedButARunningServerIsKept() {
        publish("n1");
        trustedNetwork = false;
        shares = controller("old");
        VolumeCapability use =
                CsiRequests.withMode(Mode.MULTI_NODE_MULTI_WRITER).setMount(EXT4).build();
        byte[] call =
                ControllerPublishVolumeRequest.newBuilder()
                        .setVolumeId("data")
                        .setNodeId("node:n2")
                        .setVolumeCapability(use)
                        .build()
                        .toByteArray();

        RuntimeException refusal =
                assertThrows(
                        RuntimeException.class,
                        () ->
                                CsiRequests.call(
                                        publishing(),
                                        "csi.v1.Controller/ControllerPublishVolume",
                                        call));

        assertTrue(String.valueOf(refusal.getMessage()).contains("share.trustedNetwork=true"));
        shares.checkAll();
        assertEquals(Set.of("n1"), share().clients().keySet());
        assertTrue(shares.unpublish("data", Optional.of("n1")));
    }

    @Test
    void aVolumeIsNeverSharedAndUsedDirectlyAtOnce() {
        VolumePublication direct = new VolumePublication(cluster, "data");
        direct.publish("node:n1", false, false);
        assertFails(ErrorCode.IN_USE, "published to [node:n1]", () -> publish("n2"));
        assertEquals(List.of(), api.all());
        direct.unpublish("node:n1");
        publish("n2");
        VolumeCapability use = CsiRequests.withMode(Mode.SINGLE_NODE_WRITER).setMount(EXT4).build();
        byte[] call =
                ControllerPublishVolumeRequest.newBuilder()
                        .setVolumeId("data")
                        .setNodeId("node:n1")
                        .setVolumeCapability(use)
                        .build()
                        .toByteArray();
        RuntimeException refusal =
                assertThrows(
                        RuntimeException.class,
                        () ->
                                CsiRequests.call(
                                        publishing(),
                                        "csi.v1.Controller/ControllerPublishVolume",
                                        call));
        assertEquals(
                "volume 'data' has an NFS server, so it can be used only as ReadWriteMany",
                refusal.getMessage());
    }

    @Test
    void aVolumeIsNotSharedDuringADirectPublication() {
        assertFails(
                ErrorCode.IN_USE,
                "being published",
                () -> shares.unlessShared("data", () -> publish("n2")));
        assertEquals(List.of(), api.all());
        publish("n2");
        assertEquals(Set.of("n2"), share().clients().keySet());
    }

    @Test
    void aSlowCallDelaysOnlyItsOwnVolume() throws InterruptedException {
        VolumeLocks locks = new VolumeLocks();
        List<String> order = new CopyOnWriteArrayList<>();
        Thread same = new Thread(() -> locks.locked("Aa", () -> order.add("same")));
        locks.locked(
                "Aa",
                () -> {
                    same.start();
                    CompletableFuture.runAsync(() -> locks.locked("BB", () -> order.add("other")))
                            .orTimeout(30, TimeUnit.SECONDS)
                            .join(); // the two names have one hash code
                    while (same.isAlive() && same.getState() != Thread.State.WAITING) {
                        Thread.onSpinWait();
                    }
                    return order.add("slow");
                });
        same.join();
        assertEquals(List.of("other", "slow", "same"), order);
    }

    /** Only a refusal ends the blocked requests of a client that returns. */
    @ParameterizedTest
    @ValueSource(strings = {"returns", "is deleted", "stays lost"})
    void aServerKeepsItsAddressForALostClient(String fate) {
        String address = publish("n1");
        Ref node = Kind.NODE.named("", "n1");
        ObjectNode marked = api.put(node, "{}");
        LostNode.mark(marked);
        marked = api.update(Kind.NODE, marked);
        shares.unpublish("data", Optional.of("n1"));
        shares.checkAll();
        assertEquals(Map.of(), share().clients());
        assertEquals(address, publish("n2"));
        shares.unpublish("data", Optional.of("n2"));
        shares.checkAll();
        assertEquals(address, object(Kind.SERVICE).at("/spec/clusterIP").asString());
        switch (fate) {
            case "returns" -> {
                LostNode.unmark(marked);
                api.update(Kind.NODE, marked);
            }
            case "is deleted" -> api.remove(node);
            default -> shares.remove("data");
        }
        shares.checkAll();
        assertEquals(List.of(), api.all().stream().filter(name -> !name.equals(node)).toList());
    }

    @Test
    void aCallForAClientNeverEndsThePublicationOfTheServer() {
        MetadataClient metadata = cluster;
        Methods methods = publishing();
        publish("n1");
        new VolumePublication(metadata, "data").publish("node:n1", false, false);
        for (String id : List.of("data", "data", "data+server")) {
            assertEquals(1, metadata.volume("data").volume().publications().rows().size());
            CsiRequests.call(
                    methods,
                    "csi.v1.Controller/ControllerUnpublishVolume",
                    ControllerUnpublishVolumeRequest.newBuilder()
                            .setVolumeId(id)
                            .setNodeId("node:n1")
                            .build()
                            .toByteArray());
        }
        assertEquals(List.of(), metadata.volume("data").volume().publications().rows());
    }

    @Test
    void aServerIsRemovedOnlyAfterItsVolumeIsDetachedAndIsNotRevived() {
        publish("n1");
        Ref attachment = Kind.VOLUME_ATTACHMENT.named("", "csi-1");
        api.put(
                attachment,
                "{'spec': {'source': {'persistentVolumeName': '%s'}}}"
                        .formatted(ShareStore.name("data")));
        shares.unpublish("data", Optional.of("n1"));
        assertFails(ErrorCode.UNAVAILABLE, "still stopping", () -> shares.remove("data"));
        assertFails(ErrorCode.UNAVAILABLE, "still stopping", () -> publish("n2"));
        assertTrue(api.get(store.ref(Kind.PERSISTENT_VOLUME, "data")).isPresent());
        api.remove(attachment);
        publish("n2");
        assertEquals(Set.of("n2"), share().clients().keySet());
    }

    @Test
    void nothingIsLeftWhereverTheControllerDies() {
        for (int step = 0; ; step++) {
            AtomicInteger left = api.failFrom(step);
            try {
                publish("n1");
                shares.unpublish("data", Optional.of("n1"));
                shares.checkAll();
            } catch (StorageException e) {
                assertEquals("the process has died", e.getMessage());
            }
            api.fault = () -> {};
            shares = controller("old");
            shares.unpublish("data", Optional.of("n1"));
            shares.checkAll();
            assertEquals(List.of(), api.all(), "step " + step);
            if (left.get() >= 0) {
                assertTrue(step > 20);
                return;
            }
        }
    }

    @Test
    void deletedObjectsAreRestoredAndTheServiceKeepsItsAddress() {
        String address = publish("n1");
        Set<Ref> all = Set.copyOf(api.all());
        all.stream().filter(name -> name.kind() != Kind.CONFIG_MAP).forEach(api::remove);
        shares.checkAll();
        assertEquals(all, Set.copyOf(api.all()));
        assertEquals(address, object(Kind.SERVICE).at("/spec/clusterIP").asString());
    }

    @Test
    void anUpgradeChangesOnlyTheNextPod() {
        publish("n1");
        startServer();
        controller("new").checkAll();
        assertEquals(
                "new",
                object(Kind.STATEFUL_SET).at("/spec/template/spec/containers/0/image").asString());
        assertEquals(
                "OnDelete", object(Kind.STATEFUL_SET).at("/spec/updateStrategy/type").asString());
        assertTrue(api.get(store.ref(Kind.POD, "data")).isPresent());
    }

    @Test
    void theClientsFollowTheAddressesInTheHeartbeats() {
        assertFails(ErrorCode.UNAVAILABLE, "no heartbeat", () -> publish("n3"));
        publish("n1");
        heartbeat("n1", "10.0.0.9", "fd00:0:0::1");
        shares.checkAll();
        heartbeat("n1"); // as a new leader answers
        shares.checkAll();
        assertEquals(
                List.of("10.0.0.9", "fd00::1"),
                share().clients().values().iterator().next().addresses());
        heartbeat("n2", "*; Access_Type = RW");
        assertThrows(IllegalArgumentException.class, () -> publish("n2"));
    }

    @Test
    void growthEndsWhenTheServersFileSystemHasGrown() {
        shares.grow("data", 2L << 30);
        publish("n1");
        Ref claim = store.ref(Kind.CLAIM, "data");
        api.put(claim, "{'status': {'capacity': {'storage': '1Gi'}}}");
        assertFails(ErrorCode.UNAVAILABLE, "has not yet", () -> shares.grow("data", 2L << 30));
        assertEquals(
                2L << 30,
                PersistentVolumes.bytes(object(Kind.CLAIM).at("/spec/resources/requests/storage")));
        api.put(claim, "{'status': {'capacity': {'storage': '2Gi'}}}");
        shares.grow("data", 2L << 30);
    }

    @Test
    void theWarningOfAServerReachesTheUsersClaim() {
        api.put(
                Kind.PERSISTENT_VOLUME.named("", "data"),
                "{'spec': {'claimRef': {'namespace': 'shop', 'name': 'uploads'}, 'csi': {'driver': 'csi.ashlar.io', 'volumeHandle': 'data'}}}");
        publish("n1");
        startServer();
        Events.warn(
                api,
                store.ref(Kind.POD, "data"),
                Metadata.uid(object(Kind.POD)),
                "FailedMount",
                "refusing to format it");
        shares.checkAll();
        assertTrue(
                api.events("uploads").getFirst().endsWith("is not ready: refusing to format it"));
        assertTrue(problemsAfter(60).getFirst().endsWith("last warning is: refusing to format it"));
    }

    private List<String> problemsAfter(int seconds) {
        now = now.plusSeconds(seconds);
        shares.checkAll();
        return ((Answer.Status) cluster.ask(new Query.ShowStatus()))
                .problems().stream()
                        .filter(problem -> problem.is(ProblemKind.SHARE_DOWN))
                        .map(Problem::message)
                        .toList();
    }

    private void setReady(String status) {
        api.remove(store.ref(Kind.POD, "data"));
        api.put(
                store.ref(Kind.POD, "data"),
                "{'spec': {'nodeName': 'n1'}, 'status': {'containerStatuses': [{'ready': true}], 'conditions': [{'type': 'Ready', 'status': '%s', 'lastTransitionTime': '%s'}]}}"
                        .formatted(status, now));
    }

    @Test
    void aServerThatIsNotReadyForAMinuteIsAProblemOfTheCluster() {
        publish("n1");
        assertEquals(List.of(), problemsAfter(0));
        assertEquals(List.of(), problemsAfter(59));
        assertEquals(1, problemsAfter(1).size(), "its pod was not created");
        setReady("True");
        assertEquals(List.of(), problemsAfter(600));
        setReady("False");
        assertEquals(List.of(), problemsAfter(600), "only its kubelet is down");
        cluster.pass(Duration.ofSeconds(30)); // without a heartbeat of its node
        shares = controller("new");
        assertTrue(problemsAfter(0).getFirst().contains("volume 'data' is not ready"));
        api.remove(store.ref(Kind.POD, "data"));
        shares.unpublish("data", Optional.of("n1"));
        assertEquals(List.of(), problemsAfter(15));
    }

    @ParameterizedTest
    @CsvSource({
        "xfs,noatime,must be ext4",
        "ext4,soft,'soft'",
        "'','ro, NoLock',NoLock",
        "'',commit=60,commit=60",
        "'',barrier=0,barrier=0",
        "'',vers=3,vers=3"
    })
    void anUnsafeCombinationIsRefusedByName(String type, String options, String cause) {
        assertTrue(
                shares.mountProblem(
                                MountVolume.newBuilder()
                                        .setFsType(type)
                                        .addAllMountFlags(List.of(options))
                                        .build())
                        .orElseThrow()
                        .contains(cause));
        assertEquals(
                Optional.empty(),
                shares.mountProblem(
                        MountVolume.newBuilder()
                                .addAllMountFlags(List.of("hard,vers=4.1"))
                                .build()));
    }
}
