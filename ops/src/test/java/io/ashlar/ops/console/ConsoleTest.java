package io.ashlar.ops.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AttachedClient;
import io.ashlar.ops.json.Json;
import io.ashlar.ops.testing.MemoryCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests which HTTP requests the console serves and which it rejects. */
class ConsoleTest {

    private final MemoryCluster group = readOnlyGroup();
    private final Console console =
            Console.start(new HostPort("127.0.0.1", 0), new ClusterWatch(group, List::of));

    private static MemoryCluster readOnlyGroup() {
        MemoryCluster group = new MemoryCluster(() -> 0);
        group.on(Command.class).answer(command -> fail("the console changes nothing: " + command));
        return group;
    }

    private void silence() {
        group.on(Query.class)
                .answer(_ -> {
                    throw new StorageException(ErrorCode.UNAVAILABLE, "nobody leads");
                });
    }

    @AfterEach
    void close() {
        console.close();
    }

    private String request(String method, String path, String host) throws IOException {
        return request(console, method, path, host);
    }

    /** Returns the raw response, including all headers. */
    private static String request(Console console, String method, String path, String host)
            throws IOException {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), console.address().port())) {
            String text =
                    "%s %s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n"
                            .formatted(method, path, host);
            socket.getOutputStream().write(text.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private String get(String path) throws IOException {
        return request("GET", path, "localhost");
    }

    @Test
    void runsNothingButItsOwnFiles() throws IOException {
        String page = get("/");
        assertTrue(page.startsWith("HTTP/1.1 200"), page);
        assertTrue(page.contains("default-src 'none'; script-src 'self';"), page);
        assertFalse(page.matches("(?s).*(https?:)?//[a-z].*"), page);
    }

    @Test
    void changesNothing() throws IOException {
        for (String method : List.of("POST", "PUT", "DELETE", "PATCH", "OPTIONS")) {
            assertTrue(request(method, "/state.json", "localhost").startsWith("HTTP/1.1 405"));
            assertTrue(request(method, "/v1/volumes", "localhost").startsWith("HTTP/1.1 405"));
        }
    }

    @Test
    void servesOnlyTheRoutesThatTellNothingOfCredentials() throws IOException {
        List<String> served = new ArrayList<>();
        for (var route :
                Json.MAPPER
                        .readTree(Path.of("docs/openapi.json").toFile())
                        .get("paths")
                        .properties()) {
            String path = route.getKey().replaceAll("\\{\\w+}", "x");
            if (path.startsWith("/v1/") && !get(path).contains("NOT_FOUND:route")) {
                served.add(path);
            }
        }
        assertEquals(
                "/v1/capacity /v1/history /v1/rates /v1/servers /v1/space /v1/volumes /v1/volumes/x /v1/volumes/x/diagnosis /v1/volumes/x/history",
                String.join(" ", served.stream().sorted().toList()));
        String space = get("/v1/space?prefix=a-");
        assertTrue(space.contains("\"prefixes\":[]"), space);
        assertTrue(get("/v1/volumes?limit=x").startsWith("HTTP/1.1 400"));
    }

    @Test
    void listsAnNvmeHostWithoutItsNqn() throws IOException {
        MemoryCluster cluster = MemoryCluster.takingSnapshots();
        VolumeId volume = cluster.create("db", 3).volume().id();
        ServerId server = cluster.process(1).server();
        cluster.report(1, List.of());
        cluster.reportClients(
                1, new AttachedClient(volume, server, "nvme", "nqn.2027-01.example:host", false));
        try (Console other =
                Console.start(new HostPort("127.0.0.1", 0), new ClusterWatch(cluster, List::of))) {
            for (String path : List.of("/v1/volumes", "/v1/volumes/db")) {
                String answer = request(other, "GET", path, "localhost");
                assertTrue(answer.contains("NVMe host"), answer);
                assertFalse(answer.contains("example:host"), answer);
            }
        }
    }

    @Test
    void rejectsAForeignHostName() throws IOException {
        assertTrue(request("GET", "/v1/volumes", "rebound.example").startsWith("HTTP/1.1 421"));
        String answer = request("GET", "/state.json", "rebound.example");
        assertTrue(answer.startsWith("HTTP/1.1 421"), answer);
        assertFalse(answer.contains("cluster\""), answer);
    }

    @Test
    void aHeadHasNoBody() throws IOException {
        String answer = request("HEAD", "/", "localhost");
        assertTrue(answer.startsWith("HTTP/1.1 200"), answer);
        assertTrue(answer.endsWith("\r\n\r\n"), answer);
    }

    @Test
    void anUnknownPathIsNotFound() throws IOException {
        for (String path : List.of("/index.html", "/../console.css", "/volume/none", "/volume/%")) {
            String answer = get(path);
            assertTrue(answer.matches("(?s)HTTP/1.1 (404|400).*"), path + ": " + answer);
        }
    }

    @Test
    void keepsTheLastStateWhileTheGroupIsDown() throws IOException {
        assertTrue(get("/state.json").contains("\"failure\":null"));
        silence();
        String later = get("/state.json");
        while (!later.contains(
                "\"failure\":\"nobody leads\"")) { // the previous result is cached for 1 s
            later = get("/state.json");
        }
        assertTrue(later.contains("\"servers\":0"), later);
    }

    @Test
    void aVolumeIsUnavailableWhileTheGroupIsDown() throws IOException {
        silence();
        String answer = get("/volume/db");
        assertTrue(answer.startsWith("HTTP/1.1 503"), answer);
        assertTrue(answer.endsWith("nobody leads\n"), answer);
    }

    @Test
    void aPortInUseIsNamed() {
        StorageException refused =
                assertThrows(
                        StorageException.class,
                        () -> Console.start(console.address(), new ClusterWatch(group, List::of)));
        assertEquals(ErrorCode.IN_USE, refused.code());
    }
}
