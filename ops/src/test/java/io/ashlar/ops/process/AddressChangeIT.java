package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Restarts peers and servers at other IP addresses under a verifying load, guided by the probes.
 */
@Tag("long")
@Tag("full")
class AddressChangeIT {

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final List<String> SERVERS = List.of("s1", "s2", "s3");
    private static final int WRITES = 100;

    @Test
    void noClientSeesAnError(@TempDir Path directory) {
        Writer.require();
        try (Pods pods = new Pods(directory)) {
            startBeforeTheNamesResolve(pods);
            pods.ashlar("volume", "create", "db", "--size", "16MiB");
            Stream<String> uris = Stream.of(21, 22, 23, 24).map(host -> pods.uri(host, "db"));
            String[] arguments =
                    Stream.concat(Stream.of(Writer.paced()), uris).toArray(String[]::new);
            try (Writer writer = Writer.start(arguments)) {
                writer.awaitMore(WRITES, LIMIT);
                moveAFollowerSilently(pods);
                swapTwoPeers(pods);
                moveTwoServers(pods, writer);
                JsonNode summary = writer.finish();
                assertEquals(0, summary.get("lost").size());
                System.out.println("address changes: client " + summary);
            }
        }
    }

    private static void startBeforeTheNamesResolve(Pods pods) {
        for (int n = 0; n < 3; n++) {
            pods.start(Pods.PEERS.get(n), 11 + n);
            pods.start(SERVERS.get(n), 21 + n);
        }
        pods.await("m1", "/readyz", "503 has not joined the group yet");
        pods.await("s1", "/readyz", "503 not registered");
        assertEquals("200 ok", pods.get("s1", "/livez"));
        assertEquals("503", pods.get("s1", "/metrics"));

        pods.updateDns();
        pods.awaitReady(Pods.PEERS);
        pods.awaitReady(SERVERS);
    }

    private static List<String> followers(Pods pods) {
        String leader =
                LocalCluster.json(pods.ashlar("status", "-o", "json")).get("leader").asString();
        return Pods.PEERS.stream().filter(peer -> !leader.startsWith(peer)).toList();
    }

    /** Nothing breaks the leader's connection to the old address. */
    private static void moveAFollowerSilently(Pods pods) {
        String follower = followers(pods).getFirst();
        pods.moveSilently(follower, 14);
        pods.updateDns();
        pods.awaitReady(Pods.PEERS);
    }

    /** While DNS is outdated, each of the two gets the requests for the other. */
    private static void swapTwoPeers(Pods pods) {
        List<String> two = followers(pods).subList(0, 2);
        int first = pods.host(two.getFirst());
        int second = pods.host(two.getLast());
        two.forEach(pods::kill);
        pods.start(two.getFirst(), second);
        pods.start(two.getLast(), first);
        Await.until(
                "a peer refuses a request for the other",
                LIMIT,
                () -> pods.program(two.getFirst()).output() + pods.program(two.getLast()).output(),
                log -> log.contains("the sender has an outdated address"));

        pods.updateDns();
        pods.awaitReady(Pods.PEERS);
    }

    /** The coordinator moves to a new address, and another server to the one that it had. */
    private static void moveTwoServers(Pods pods, Writer writer) {
        String coordinator = volume(pods).get("coordinator").asString();
        int vacated = pods.host(coordinator);
        pods.program(coordinator).terminate();
        String log = pods.program(coordinator).end(LIMIT);
        assertTrue(log.contains("the server is shutting down"), log);
        restart(pods, writer, coordinator, 24);

        String other =
                SERVERS.stream()
                        .filter(name -> !name.equals(coordinator))
                        .findFirst()
                        .orElseThrow();
        pods.kill(other);
        restart(pods, writer, other, vacated);
    }

    private static void restart(Pods pods, Writer writer, String server, int host) {
        Await.until(
                server + " has missed writes",
                LIMIT,
                () -> volume(pods),
                volume -> !isInSync(volume, server));
        writer.awaitMore(WRITES, LIMIT);
        pods.start(server, host);
        pods.awaitReady(List.of(server));
        Await.until(
                server + " is in sync",
                LIMIT,
                () -> volume(pods),
                volume -> isInSync(volume, server));
    }

    private static boolean isInSync(JsonNode volume, String server) {
        for (JsonNode mirror : volume.get("mirrors")) {
            if (mirror.get("server").asString().equals(server)) {
                return mirror.get("inSync").asBoolean();
            }
        }
        throw new AssertionError(server + " has no mirror: " + volume);
    }

    private static JsonNode volume(Pods pods) {
        return LocalCluster.json(pods.ashlar("volume", "show", "db", "-o", "json"));
    }
}
