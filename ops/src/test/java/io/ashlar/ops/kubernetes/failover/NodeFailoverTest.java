package io.ashlar.ops.kubernetes.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import csi.v1.Csi.VolumeCapability.MountVolume;
import io.ashlar.common.crypt.Sha256;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.ops.json.Json;
import io.ashlar.ops.kubernetes.MemoryApi;
import io.ashlar.ops.kubernetes.client.Kind;
import io.ashlar.ops.kubernetes.client.LostNode;
import io.ashlar.ops.kubernetes.client.Metadata;
import io.ashlar.ops.kubernetes.client.Ref;
import io.ashlar.ops.kubernetes.share.ShareStore;
import io.ashlar.ops.kubernetes.share.Shares;
import io.ashlar.ops.testing.FaultyClient;
import io.ashlar.ops.testing.MemoryCluster;
import io.ashlar.ops.volume.VolumePublication;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/**
 * Three nodes, of which n1 has the pod "db" with the volume "data". Time passes in steps of 2 s.
 */
class NodeFailoverTest {

    private static final String FAILOVER = "'volumeAttributes': {'failover': 'true'}";
    private static final String OWNED =
            "'ownerReferences': [{'controller': true, 'kind': 'StatefulSet'}]";
    private static final Ref NODE = Kind.NODE.named("", "n1");
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    private final MemoryCluster cluster = MemoryCluster.withTwoVolumes();
    private final MetadataClient metadata = cluster;
    private final MemoryApi api = new MemoryApi();
    private final AtomicLong enforced = new AtomicLong();
    private final ShareStore shares =
            new ShareStore(api, "ashlar", _ -> enforced.get(), Duration.ZERO);
    private final Set<String> kubelets = new HashSet<>(NODES);
    private final Set<String> plugins = new HashSet<>(NODES);
    private final List<String> deletedUnfenced = new ArrayList<>();
    private Failover failover = new Failover(metadata, shares, 49, Runnable::run);
    private boolean polls = true;
    private long seconds;

    NodeFailoverTest() {
        NODES.forEach(node ->
                api.put(Kind.NODE.named("", node), "{'spec': {'taints': [{'key': 'other'}]}}"));
        volume("data", "data", FAILOVER);
        publish("data", "n1");
        pod("db", OWNED, "", "data");
        api.put(
                NODE,
                "{'status': {'volumesInUse': ['kubernetes.io/csi/csi.ashlar.io^data', 'kubernetes.io/csi/other^x']}}");
        api.beforeDelete =
                pod -> {
                    if (pod.name().equals("db") && !publishedTo("data").isEmpty()) {
                        deletedUnfenced.add(pod.name());
                    }
                };
        pass(30);
    }

    private void volume(String claim, String handle, String attributes) {
        api.put(Kind.CLAIM.named("shop", claim), "{'spec': {'volumeName': '%s'}}".formatted(claim));
        api.put(
                Kind.PERSISTENT_VOLUME.named("", claim),
                "{'spec': {'csi': {'driver': 'csi.ashlar.io', 'volumeHandle': '%s', %s}}}"
                        .formatted(handle, attributes));
    }

    private void publish(String volume, String node) {
        new VolumePublication(metadata, volume).publish("node:" + node, false, true);
    }

    private List<String> publishedTo(String volume) {
        return metadata.volume(volume).volume().publications().rows().stream()
                .map(Publications.Publication::node)
                .toList();
    }

    private void pod(String name, String owner, String otherVolume, String... claims) {
        String volumes =
                Stream.concat(
                                Stream.of(claims)
                                        .map(claim ->
                                                "{'name': '%s', 'persistentVolumeClaim': {'claimName': '%s'}}"
                                                        .formatted(claim, claim)),
                                Stream.of("{'name': 'token', 'projected': {}}", otherVolume)
                                        .filter(text -> !text.isEmpty()))
                        .collect(Collectors.joining(","));
        api.remove(Kind.POD.named("shop", name));
        api.put(
                Kind.POD.named("shop", name),
                "{'metadata': {%s}, 'spec': {'nodeName': 'n1', 'volumes': [%s]}}"
                        .formatted(owner, volumes));
    }

    private void pass(int duration) {
        for (long end = seconds + duration; seconds < end; seconds += 2) {
            cluster.pass(Duration.ofSeconds(2));
            plugins.forEach(node ->
                    cluster.ask(
                            new Query.NodeHeartbeat(node, List.of("10.0.0." + node.substring(1)))));
            for (String node : kubelets) {
                api.put(
                        Kind.LEASE.named("kube-node-lease", node),
                        "{'spec': {'leaseDurationSeconds': 40, 'renewTime': '%s'}}"
                                .formatted(Instant.ofEpochSecond(seconds / 10 * 10)));
            }
            if (polls) {
                failover.poll(Duration.ofSeconds(seconds).toNanos());
            }
        }
    }

    private void lose(String node) {
        kubelets.remove(node);
        plugins.remove(node);
    }

    private void bringBack(String node) {
        kubelets.add(node);
        plugins.add(node);
    }

    private boolean exists(String pod) {
        return api.get(Kind.POD.named("shop", pod)).isPresent();
    }

    private ObjectNode node() {
        return api.get(NODE).orElseThrow();
    }

    private List<String> problems() {
        return metadata.ask(new Query.ShowStatus(), Answer.Status.class).problems().stream()
                .filter(problem -> problem.is(ProblemKind.NODE_LOST))
                .map(Problem::message)
                .toList();
    }

    private void assertProblem(String text) {
        List<String> problems = problems();
        assertTrue(problems.size() == 1 && problems.getFirst().contains(text), problems::toString);
    }

    private void assertStays() {
        assertTrue(exists("db"));
        assertTrue(publishedTo("data").contains("node:n1"));
        assertEquals(2, node().at("/status/volumesInUse").size());
    }

    private void assertMoved() {
        assertFalse(exists("db"));
        assertEquals(List.of(), publishedTo("data"));
        assertEquals(List.of(), deletedUnfenced);
        assertEquals(
                "[\"kubernetes.io/csi/other^x\"]", node().at("/status/volumesInUse").toString());
        assertEquals(Optional.empty(), Plan.of(node()));
        assertEquals(List.of(), problems());
    }

    private void assertRefused(String pod, String cause) {
        List<String> events = api.events(pod);
        assertTrue(
                !events.isEmpty()
                        && events.getFirst().startsWith("FailoverRefused")
                        && events.getFirst().contains(cause),
                events::toString);
        assertProblem("lost node n1, but the pod shop/");
    }

    @Test
    void aPodIsDeletedWhenItsNodesLeaseHasExpiredAndItsVolumeIsFenced() {
        lose("n1");
        pass(28);
        assertStays();
        pass(6);
        assertMoved();
        assertTrue(api.events("db").getFirst().contains("lost node n1. It is fenced from data"));
        pass(600);
        assertEquals(
                List.of("other", LostNode.KEY),
                node().at("/spec/taints").findValuesAsString("key"));
        bringBack("n1");
        pass(10);
        api.put(NODE, "{'status': {'volumesInUse': ['kubernetes.io/csi/csi.ashlar.io^data']}}");
        pass(60);
        assertTrue(LostNode.isMarked(node()), "the kubelet has not unstaged the volume");
        ObjectNode unstaged = node();
        unstaged.withArray("/status/volumesInUse").removeAll();
        api.updateStatus(Kind.NODE, unstaged);
        pass(2);
        assertEquals(List.of("other"), node().at("/spec/taints").findValuesAsString("key"));
        assertFalse(LostNode.isMarked(node()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nothingMovesWhileTheKubeletOrThePluginIsAlive(boolean kubelet) {
        (kubelet ? plugins : kubelets).remove("n1");
        pass(600);
        assertStays();
        assertEquals(List.of(), api.events("db"));
        assertEquals(0, cluster.asked(Query.ReportProblems.class));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "node returns",
                "plugin returns",
                "node is deleted",
                "pod is evicted",
                "pod writes"
            })
    void aPodThatStaysOnALostNodeIsAProblemOfTheCluster(String remedy) {
        volume("data", "data", "'volumeAttributes': {'failover': 'false'}");
        lose("n1");
        pass(300);
        assertProblem("shop/db stays there, because its volume 'data' does not have failover");
        switch (remedy) {
            case "node returns" -> bringBack("n1");
            case "plugin returns" -> plugins.add("n1");
            case "node is deleted" -> api.remove(NODE);
            case "pod is evicted" -> api.remove(Kind.POD.named("shop", "db"));
            default ->
                    cluster.report(
                            1, List.of(new ServerReport.VolumeUse("data", 0, 0, 0, 400, 0, 0, 0)));
        }
        pass(18);
        assertEquals(List.of(), problems());
    }

    @Test
    void aReportWhoseReplyWasLostIsWithdrawn() {
        pod("db", "", "", "data");
        FaultyClient.Rule<Query.ReportProblems> lost =
                cluster.on(Query.ReportProblems.class).loseReply();
        lose("n1");
        pass(60);
        assertProblem("no controller");
        lost.end();
        bringBack("n1");
        pass(2);
        assertEquals(List.of(), problems());
    }

    @Test
    void nothingMovesWhileThePodWrites() {
        lose("n1");
        for (int i = 0; i < 20; i++) {
            cluster.report(1, List.of(new ServerReport.VolumeUse("data", 0, 0, 0, 400, 0, 0, 0)));
            pass(10);
        }
        assertStays();
        pass(12);
        assertMoved();
    }

    @Test
    void timeWithoutTheApiServerDoesNotExpireALease() {
        polls = false;
        lose("n1");
        pass(600);
        polls = true;
        pass(20);
        assertStays();
    }

    @Test
    void nothingMovesWithoutTheMetadataGroup() {
        FaultyClient.Rule<Query.ShowNode> down = cluster.on(Query.ShowNode.class).loseRequest();
        lose("n1");
        pass(100);
        assertStays();
        down.end();
        pass(2);
        assertMoved();
    }

    @Test
    void aPodStaysUntilItsFenceIsConfirmed() {
        FaultyClient.Rule<Command.UnpublishVolume> lost =
                cluster.on(Command.UnpublishVolume.class).loseReply();
        lose("n1");
        pass(60);
        assertTrue(exists("db"));
        assertEquals(2, node().at("/status/volumesInUse").size());
        assertTrue(api.events("db").getFirst().startsWith("FailoverDelayed"));
        lost.end();
        pass(2);
        assertMoved();
    }

    @Test
    void aPodThatCannotBeDeletedDelaysNoOther() {
        volume("log", "log", FAILOVER);
        publish("log", "n1");
        pod("web", OWNED, "", "log");
        api.beforeDelete =
                pod -> {
                    if (pod.name().equals("db")) {
                        throw new StorageException(ErrorCode.UNAVAILABLE, "a webhook is down");
                    }
                };
        lose("n1");
        pass(60);
        assertFalse(exists("web"));
        assertEquals(2, node().at("/status/volumesInUse").size());
        assertTrue(api.events("db").getLast().endsWith("cannot be deleted yet: a webhook is down"));
        assertProblem("cannot be deleted yet: a webhook is down");
        api.beforeDelete = _ -> {};
        pass(2);
        assertMoved();
    }

    @Test
    void thePollsGoOnWhileAPlanRunsAndDoNotStartItAgain() {
        List<Runnable> running = new ArrayList<>();
        failover = new Failover(metadata, shares, 49, running::add);
        lose("n1");
        pass(100);
        assertStays();
        assertEquals(1, running.size());
        running.getFirst().run();
        assertMoved();
    }

    @Test
    void anotherProcessFinishesAFailoverFromAnyStepAlthoughTheNodeIsBack() {
        for (int step = 1; ; step++) {
            NodeFailoverTest run = new NodeFailoverTest();
            AtomicInteger left = run.api.failFrom(step);
            run.lose("n1");
            run.pass(40);
            run.api.fault = () -> {};
            run.failover = new Failover(run.metadata, run.shares, 49, Runnable::run);
            run.bringBack("n1");
            run.pass(62); // the dead process's last report expires
            run.assertMoved();
            assertFalse(LostNode.isMarked(run.node()));
            if (left.get() >= 0) {
                assertTrue(step > 8);
                return;
            }
        }
    }

    @Test
    void aPlanThatIsRepeatedLateChangesNothing() {
        FaultyClient.Rule<Command.UnpublishVolume> down =
                cluster.on(Command.UnpublishVolume.class).loseRequest();
        lose("n1");
        pass(40);
        Plan plan = Plan.of(node()).orElseThrow();
        down.end();
        bringBack("n1");
        pass(20);
        publish("data", "n1");
        pod("db", OWNED, "", "data");
        api.put(NODE, "{'status': {'volumesInUse': ['kubernetes.io/csi/csi.ashlar.io^data']}}");
        new PlanExecution(api, new Fencing(metadata, shares)).run("n1", plan);
        assertStays();
    }

    @Test
    void thePlanOfOneNodeCannotTouchAnother() {
        String uid = Metadata.uid(api.get(Kind.POD.named("shop", "db")).orElseThrow());
        Plan forged =
                new Plan(
                        List.of(new Plan.Pod("shop", "db", uid, List.of())),
                        List.of(new Plan.Fence("data", Map.of("node:n1", 0L, "", 0L), -1)));
        new PlanExecution(api, new Fencing(metadata, shares)).run("n2", forged);
        assertStays();
    }

    @Test
    void nothingMovesWhenMostNodesVanishAtOnce() {
        lose("n1");
        pass(8);
        lose("n2");
        pass(1000);
        assertStays();
        assertRefused("db", "2 of 3 nodes have vanished at once");
        bringBack("n2");
        pass(20);
        assertMoved();
    }

    @Test
    void aNodeThatWasLostLongAgoDoesNotCount() {
        lose("n2");
        pass(400);
        lose("n1");
        pass(44);
        assertMoved();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'name': 'x', 'nfs': {}}",
                "{'name': 'x', 'csi': {'driver': 'other'}}",
                "{'name': 'x', 'ephemeral': {}}",
                "{'name': 'x', 'persistentVolumeClaim': {'claimName': 'db-x'}}"
            })
    void aPodWithAnotherDriversVolumeStays(String source) {
        volume("db-x", "x", FAILOVER + ", 'driver': 'other'");
        pod("db", OWNED, source, "data");
        lose("n1");
        pass(60);
        assertStays();
        assertRefused("db", "'x', which belongs to another driver");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aHostPathKeepsAPodUnlessItIsOnlyRead(boolean readOnly) {
        pod("db", OWNED, "{'name': 'x', 'hostPath': {}}", "data");
        api.put(
                Kind.POD.named("shop", "db"),
                "{'spec': {'containers': [{'volumeMounts': [{'name': 'x', 'readOnly': %s}]}]}}"
                        .formatted(readOnly));
        lose("n1");
        pass(60);
        assertEquals(!readOnly, exists("db"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "{}|no controller",
                "{'metadata': {'ownerReferences': [{'controller': true, 'kind': 'DaemonSet'}]}}|DaemonSet",
                "{'metadata': {"
                        + OWNED
                        + "}, 'spec': {'tolerations': [{'operator': 'Exists'}]}}|tolerates"
            })
    void aPodThatWouldNotStartElsewhereStays(String change, String cause) {
        pod("db", "", "", "data");
        api.put(Kind.POD.named("shop", "db"), change);
        lose("n1");
        pass(60);
        assertStays();
        assertRefused("db", cause);
    }

    @Test
    void podsThatShareVolumesMoveTogetherOrNotAtAll() {
        volume("log", "log", FAILOVER);
        publish("log", "n1");
        pod("between", OWNED, "", "data", "log");
        pod("bare", "", "", "log");
        lose("n1");
        pass(60);
        assertStays();
        assertRefused("db", "shares a volume with the pod shop/between");
        api.remove(Kind.POD.named("shop", "bare"));
        pass(20);
        assertMoved();
        assertFalse(exists("between"));
    }

    @Test
    void theAnnotationOfAVolumeOverridesItsClass() {
        Ref volume = Kind.PERSISTENT_VOLUME.named("", "data");
        api.put(volume, "{'metadata': {'annotations': {'csi.ashlar.io/failover': 'false'}}}");
        lose("n1");
        pass(60);
        assertStays();
        assertFalse(LostNode.isMarked(node()));
        volume("data", "data", "'volumeAttributes': {'failover': 'false'}");
        api.put(volume, "{'metadata': {'annotations': {'csi.ashlar.io/failover': 'True'}}}");
        pass(20);
        assertMoved();
    }

    @Test
    void theVolumeOfAPodThatWasDeletedByHandIsReleased() {
        api.remove(Kind.POD.named("shop", "db"));
        api.put(
                Kind.VOLUME_ATTACHMENT.named("", "csi-" + Sha256.ofText("datacsi.ashlar.ion1")),
                "{'spec': {'source': {'persistentVolumeName': 'data'}}}");
        lose("n1");
        pass(44);
        assertMoved();
    }

    @Test
    void otherNodesKeepABlockVolumeAndTheirWritesDoNotCount() {
        publish("data", "n2");
        lose("n1");
        for (int i = 0; i < 5; i++) {
            cluster.report(1, List.of(new ServerReport.VolumeUse("data", 0, 0, 0, 400, 0, 0, 0)));
            pass(10);
        }
        assertFalse(exists("db"));
        assertEquals(List.of("node:n2"), publishedTo("data"));
    }

    @Test
    void theClientOfAShareStaysUntilTheNfsServerRefusesItsNode() {
        Shares sharing =
                new Shares(
                        metadata,
                        shares,
                        Json.MAPPER.createObjectNode(),
                        true,
                        InstantSource.system());
        MountVolume mount = MountVolume.getDefaultInstance();
        List.of("n1", "n2")
                .forEach(node -> sharing.publish("log", node, "node:" + node, mount, false));
        publish("log", "n3");
        String server =
                Metadata.name(api.list(Kind.STATEFUL_SET, "", Map.of()).toList().getFirst()) + "-0";
        api.put(
                Kind.POD.named("ashlar", server),
                "{'spec': {'nodeName': 'n3'}, 'status': {'podIP': '10.1.0.1'}}");
        volume("log", "log", FAILOVER);
        pod("web", OWNED, "", "log");
        lose("n1");
        pass(60);
        assertTrue(exists("web"));
        assertFalse(exists("db"));
        assertThrows(
                StorageException.class,
                () -> sharing.publish("log", "n1", "node:n1", mount, false));
        enforced.set(shares.find("log").orElseThrow().version());
        pass(2);
        assertFalse(exists("web"));
        assertEquals(Set.of("n2"), shares.find("log").orElseThrow().clients().keySet());
        assertEquals(List.of("node:n3"), publishedTo("log"));
    }
}
