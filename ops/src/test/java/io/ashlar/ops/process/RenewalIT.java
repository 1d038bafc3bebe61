package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.common.config.BuiltInAuthority;
import io.ashlar.common.config.ClusterAddresses;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.JobState;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.ops.attach.BulkClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Runs I/O, scheduled backups and replication with certificates that last two minutes. */
@Tag("long")
@Tag("full")
@Tag("exclusive") // a busy machine causes failures that the test would blame on a renewal
class RenewalIT {

    private static final int RENEWALS = 5;
    private static final int BYTES = 1 << 20;
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Set<NewsKind> FAILURES =
            Set.of(
                    NewsKind.BACKUP_FAILED,
                    NewsKind.SNAPSHOT_FAILED,
                    NewsKind.MIRROR_LEFT,
                    NewsKind.SERVER_GONE,
                    NewsKind.WRITES_LOST);

    @AutoClose private Site main;
    @AutoClose private Site standby;
    private LocalCluster cluster;
    private List<Site> sites;

    @TempDir Path scratch;

    private static Site start(String name, String peers, String servers) {
        return new Site(
                LocalCluster.startWithAgents(
                        name, "--certificate-lifetime=2min", "--runners=1", peers, servers));
    }

    @BeforeAll
    static void requireClient() {
        Writer.require();
    }

    @BeforeEach
    void backUpAndReplicateAVolume() throws IOException {
        main = start("renewal-main", LocalCluster.THREE_PEERS, "--servers=2");
        standby = start("renewal-standby", "--peers=1", "--servers=1");
        cluster = main.cluster();
        sites = List.of(main, standby);
        main.pullFrom(standby, scratch.resolve("standby.token"));
        standby.pullFrom(main, scratch.resolve("main.token"));
        main.trust(standby);
        standby.trust(main);
        standby.run("remote set other --mirrors 1");
        main.run("volume create db --mirrors 2 --size " + BYTES);
        main.run(
                "store add main %s --save-kit %s"
                        .formatted(
                                Files.createDirectory(scratch.resolve("store")),
                                scratch.resolve("kit")));
        main.run("backup schedule db --every 15s --keep 50");
        main.run("replication create shop db --remote other --every 5s");
        standby.await("the first point", row -> row.status().syncedMillis() > 0);
    }

    @Test
    void nothingFailsThroughFiveRenewals() throws IOException {
        main.run("volume create busy --mirrors 2 --size 16MiB");
        Map<String, Supplier<X509Certificate>> certificates = certificates();
        long started = System.currentTimeMillis();
        try (Writer writer = Writer.start("--pause=0.05", cluster.uri("server-1", "busy"))) {
            for (int round = 0; round < RENEWALS; round++) {
                Map<String, X509Certificate> before = new HashMap<>();
                certificates.forEach((name, source) -> before.put(name, source.get()));
                checkNewData(round);
                writer.awaitMore(20, LIMIT);

                certificates.forEach((name, source) ->
                        Await.until(
                                "a new certificate at " + name,
                                LIMIT,
                                () -> !source.get().equals(before.get(name))));
            }
            checkNewData(RENEWALS);
            JsonNode summary = writer.finish();
            assertEquals(1, summary.get("attachments").asInt(), summary::toString);
            assertEquals(0, summary.get("unanswered").asInt(), summary::toString);
        }
        sites.forEach(site -> assertNoFailureSince(started, site));

        // The daemons now connect to each other again. Their first certificates have expired.
        cluster.restart(cluster.metadataLeader());
        cluster.restart("server-2");
        writeAndRead(RENEWALS + 1);
        cluster.awaitInSync("db", LIMIT);
    }

    @Test
    void bothSitesStartAgainAfterAllCertificatesHaveExpired() throws IOException {
        byte[] data = writeAndRead(0);
        sites.forEach(Site::stop);
        for (Path directory : directories()) {
            Instant end = stored(directory).getNotAfter().toInstant();
            Await.until(
                    "the end of " + directory,
                    LIMIT.multipliedBy(2),
                    () -> Instant.now().isAfter(end));
        }
        long started = System.currentTimeMillis();
        sites.forEach(Site::startAgain);

        assertArrayEquals(data, read(cluster, "server-2", "db"));
        standby.await(
                "a new point",
                row -> row.status().syncedMillis() > started && row.status().failure().isEmpty());
        main.run("backup run db");
        checkNewData(1);
    }

    /** New data must reach a new client, a scheduled backup and the replica. */
    private void checkNewData(int round) throws IOException {
        byte[] data = writeAndRead(round);
        long written = System.currentTimeMillis();

        Await.until(
                "a scheduled backup",
                LIMIT,
                this::schedule,
                state -> state.startedMillis() > written && !state.running());
        Path restored = scratch.resolve("restored-" + round);
        main.run("backup restore db --to-file " + restored);
        assertArrayEquals(data, Files.readAllBytes(restored));

        standby.await(
                "a new point",
                row -> {
                    assertEquals("", row.status().failure());
                    return row.status().syncedMillis() > written;
                });
        standby.run("replication test shop --suffix=-" + round);
        assertArrayEquals(data, read(standby.cluster(), "server-1", "db-" + round));
    }

    private byte[] writeAndRead(int seed) {
        byte[] data = new byte[BYTES];
        new Random(seed).nextBytes(data);
        try (BulkClient client = cluster.attach("server-1", "db")) {
            client.write(0, data, 0, BYTES);
            client.flush();
            assertArrayEquals(data, read(cluster, "server-2", "db"));
        }
        return data;
    }

    private static byte[] read(LocalCluster cluster, String server, String volume) {
        try (BulkClient client = cluster.attach(server, volume)) {
            return client.read(0, BYTES);
        }
    }

    private JobState schedule() {
        JobState state =
                cluster.metadata()
                        .ask(new Query.ListJobs(List.of()), Answer.Jobs.class)
                        .jobs()
                        .getFirst()
                        .state();
        assertEquals("", state.failure());
        return state;
    }

    private static void assertNoFailureSince(long millis, Site site) {
        LocalCluster cluster = site.cluster();
        assertEquals(
                List.of(),
                cluster.events().stream()
                        .filter(event ->
                                event.atMillis() >= millis && FAILURES.contains(event.kind()))
                        .toList());
        for (String log :
                List.of(cluster.log("agent-1"), cluster.log("runner-1"), site.api().output())) {
            assertFalse(log.contains(" ERROR "), log);
        }
    }

    /** Returns readers of the machines' certificate files, and then of every port's certificate. */
    private Map<String, Supplier<X509Certificate>> certificates() {
        Map<String, Supplier<X509Certificate>> all = new LinkedHashMap<>();
        directories().forEach(directory -> all.put(directory.toString(), () -> stored(directory)));
        for (Site site : sites) {
            TlsFiles member = TlsFiles.in(site.cluster().memberDirectory());
            List<HostPort> ports =
                    new ArrayList<>(ClusterAddresses.in(member.directory()).metadata());
            ports.add(site.cluster().api());
            ports.add(member.self().orElseThrow().agent().orElseThrow());
            for (ServerRow server :
                    site.cluster()
                            .metadata()
                            .ask(new Query.ListServers(), Answer.Servers.class)
                            .servers()) {
                ports.add(server.peerAddress());
                all.put(
                        server.nbdAddress().toString(),
                        new ServedCertificate(server.nbdAddress(), true, member)::read);
            }
            ports.forEach(port ->
                    all.put(port.toString(), new ServedCertificate(port, false, member)::read));
        }
        return all;
    }

    private List<Path> directories() {
        return sites.stream()
                .map(Site::cluster)
                .flatMap(one -> Stream.of(one.memberDirectory(), one.hostDirectory()))
                .toList();
    }

    private static X509Certificate stored(Path directory) {
        return BuiltInAuthority.certificates(directory.resolve("cert.pem")).getFirst();
    }
}
