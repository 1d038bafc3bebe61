package io.ashlar.dataplane.server.control;

import static io.ashlar.dataplane.TestValues.CLUSTER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.NodeNqn;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SubsystemNqn;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.nvme.ConnectedHost;
import io.ashlar.dataplane.server.ScriptedClient;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.catalog.Reachability;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.HostSubsystem;
import io.ashlar.metadata.model.NvmeConnection;
import io.ashlar.metadata.model.ServerReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The reports of one server, and what a leader learns from them. */
class PathReportsTest {

    private static final Holder SELF = new Holder(new ServerId("s1"), 7);

    private final Catalog catalog = new Catalog(CLUSTER);
    private final Reachability leader = new Reachability();
    private final List<ConnectedHost> connected = new ArrayList<>();
    private final List<Query.ReportPaths> sent = new ArrayList<>();
    private Function<Query.ReportPaths, Answer> answer = leader::heard;
    private long now;

    private final MetadataClient client =
            ScriptedClient.NONE
                    .answer(Query.ReportPaths.class, report -> answer.apply(report))
                    .before(Query.ReportPaths.class, sent::add);
    private final PathReports reports = new PathReports(SELF, client, () -> connected);

    PathReportsTest() {
        HostPort address = new HostPort("127.0.0.1", 7000);
        catalog.submit(
                new Command.RegisterServer(
                        SELF.server(),
                        new UUID(3, 4),
                        SELF.nonce(),
                        "zone",
                        address,
                        address,
                        List.of()));
    }

    private static ConnectedHost host(String nqn, long volume, boolean authenticated) {
        return new ConnectedHost(
                nqn,
                new SubsystemNqn(CLUSTER, new VolumeId(volume), Optional.empty()),
                true,
                authenticated,
                true,
                false,
                false);
    }

    private void connectMany(int hosts) {
        IntStream.range(0, hosts * 100)
                .forEach(i -> connected.add(host("nqn.host-" + i / 100, 1 + i, true)));
    }

    private void poll(Duration after) {
        sent.clear();
        now += after.toNanos();
        reports.poll(now);
    }

    /** Empty while the leader does not know all connections. */
    private Optional<Collection<NvmeConnection>> known() {
        leader.heard(new Query.Heartbeat(SELF.server(), SELF.nonce(), ServerReport.NONE));
        return leader.reports(catalog.tables()).values().stream()
                .flatMap(report -> report.load().paths().stream())
                .flatMap(paths -> paths.connections().values().stream())
                .map(Map::values)
                .findFirst();
    }

    @Test
    void onlyChangesAreSent() {
        connectMany(100);
        poll(PathReports.INTERVAL);
        assertEquals(
                List.of(false, false, false, false, true),
                sent.stream().map(Query.ReportPaths::complete).toList());
        poll(PathReports.INTERVAL);
        assertEquals(List.of(), sent);
        poll(PathReports.IDLE_INTERVAL);
        assertEquals(
                List.of(
                        new Query.ReportPaths(
                                SELF.server(), SELF.nonce(), 5, List.of(), List.of(), true)),
                sent);

        connected.subList(0, 3000).clear();
        connected.add(host("nqn.new", 1, true));
        poll(PathReports.INTERVAL);
        assertEquals(
                List.of(PathReports.MAX_ENTRIES, 3001 - PathReports.MAX_ENTRIES),
                sent.stream().map(one -> one.changed().size() + one.closed().size()).toList());
        assertEquals(7001, known().orElseThrow().size());
    }

    @Test
    void aNewLeaderGetsEverything() {
        connectMany(1);
        poll(PathReports.INTERVAL);
        leader.restart();
        assertEquals(Optional.empty(), known());
        poll(PathReports.IDLE_INTERVAL);
        assertEquals(100, known().orElseThrow().size());
    }

    @Test
    void aLostReplyLosesNoChange() {
        poll(PathReports.INTERVAL);
        connectMany(1);
        answer =
                report -> {
                    leader.heard(report);
                    throw new StorageException(ErrorCode.UNAVAILABLE, "no reply");
                };
        assertThrows(StorageException.class, () -> poll(PathReports.INTERVAL));
        answer = leader::heard;
        connected.clear();
        poll(PathReports.INTERVAL);
        poll(PathReports.INTERVAL);
        assertEquals(0, known().orElseThrow().size());
    }

    @Test
    void theControllersOfOneNodeAreOnePathUnderItsPublishedName() {
        String node = NodeNqn.nodeId("worker").orElseThrow();
        connected.addAll(List.of(host(node + ":3", 1, true), host(node + ":3", 1, false)));
        poll(PathReports.INTERVAL);
        assertEquals(
                List.of(
                        new NvmeConnection(
                                new HostSubsystem(node, new VolumeId(1), Optional.empty()),
                                true,
                                false,
                                true,
                                false,
                                false)),
                List.copyOf(known().orElseThrow()));
    }
}
