package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests a cluster that uses TLS on all connections and authenticates clients by certificate. */
@Tag("long")
class TlsIT {

    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final int IMAGE_BYTES = 8 << 20;

    @TempDir Path scratch;

    @Test
    void servesThoseWhoProveThemselvesAndNobodyElse() throws IOException {
        Program.require("nbdcopy", "libnbd-bin");
        Program.require("openssl", "openssl");
        Certificates certificates = Certificates.make(scratch);
        Path rules =
                Files.writeString(scratch.resolve("rules"), "owner  own-*  rw\nreader own-* ro\n");
        try (LocalCluster cluster =
                LocalCluster.startPlain(
                        "tls",
                        LocalCluster.THREE_PEERS,
                        "--tls=" + certificates.daemons(),
                        "--server-option=--nbd-access",
                        "--server-option=" + rules)) {
            cluster.env()
                    .get("pids")
                    .propertyNames()
                    .forEach(process -> assertQuiet(cluster.log(process)));
            String tls = certificates.daemons().toString();
            cluster.ashlar("--tls", tls, "volume", "create", "own-1", "--size", "8MiB");
            cluster.ashlar("--tls", tls, "volume", "create", "other", "--size", "8MiB");

            Path image = scratch.resolve("image");
            byte[] content = new byte[IMAGE_BYTES];
            Arrays.fill(content, (byte) 7);
            Files.write(image, content);
            Path owner = certificates.client("owner");
            Path reader = certificates.client("reader");

            // Write through one server and read through another, to cover replication and
            // forwarding.
            Program.run(LIMIT, "nbdcopy", image.toString(), uri(cluster, 1, "own-1", owner));
            Path copy = scratch.resolve("copy");
            Program.run(LIMIT, "nbdcopy", uri(cluster, 2, "own-1", reader), copy.toString());
            assertEquals(-1, Files.mismatch(image, copy));
            String[] show = {"--tls", tls, "volume", "show", "own-1", "-o", "json"};
            Await.until(
                    "three mirrors are in sync",
                    LIMIT,
                    () -> cluster.ashlarJson(show).get("mirrors"),
                    mirrors ->
                            mirrors.size() == 3
                                    && mirrors.valueStream()
                                            .allMatch(m -> m.get("inSync").asBoolean()));

            refused(image, uri(cluster, 1, "own-1", reader), "read");
            refused(image, uri(cluster, 1, "other", owner), "");
            refused(image, uri(cluster, 1, "own-1", owner).replace("nbds:", "nbd:"), "");
            assertTrue(
                    cluster.ashlarFails("status").contains("does not answer"),
                    "the metadata group answers a client without a certificate");

            // Three servers and three metadata peers report the certificate that they use.
            certificates.renew(2);
            cluster.hangUp("SIGHUP: now in use: the certificate");
            awaitExpiring(cluster, tls, 6);

            // Renew the certificates and change the access rules without restarting any process.
            certificates.renew();
            Files.writeString(rules, "reader own-* rw\n");
            cluster.hangUp("SIGHUP: now in use: the certificate");
            Program.run(LIMIT, "nbdcopy", image.toString(), uri(cluster, 1, "own-1", reader));
            refused(image, uri(cluster, 1, "own-1", owner), "");
            cluster.ashlar("--tls", tls, "volume", "delete", "other");
            awaitExpiring(cluster, tls, 0);
        }
    }

    private static void awaitExpiring(LocalCluster cluster, String tls, int daemons) {
        Await.until(
                daemons + " certificates expire soon",
                LIMIT,
                () ->
                        cluster.ashlarJson("--tls", tls, "server", "list", "-o", "json")
                                .get("problems")
                                .findValuesAsString("kind"),
                kinds -> Collections.frequency(kinds, "certificate-expiring") == daemons);
    }

    @Test
    @Tag("full")
    void aServerWhoseCertificateLacksItsAddressIsNamedAndGetsNoMirrors() {
        Program.require("openssl", "openssl");
        String tls = Certificates.make(scratch).daemons().toString();
        try (LocalCluster cluster = LocalCluster.startPlain("tls-address", "--tls=" + tls)) {
            // The ports that a fourth server of this cluster would have.
            int nbd = cluster.nbd("server-3").port() + 1;
            try (Program _ =
                    cluster.daemon(
                            "--tls",
                            tls,
                            "server",
                            "--name=odd",
                            "--zone=odd",
                            "--dir=" + scratch.resolve("odd"),
                            "--device=" + scratch.resolve("disk") + "=1GiB",
                            "--peer=127.0.0.2:" + (nbd - 100),
                            "--nbd=127.0.0.2:" + nbd,
                            "--advertise-nbd=0.0.0.0:" + nbd)) {
                JsonNode list =
                        Await.until(
                                "the three others do not reach it",
                                LIMIT,
                                () ->
                                        cluster.ashlarJson(
                                                "--tls", tls, "server", "list", "-o", "json"),
                                seen ->
                                        seen.findValues("unreached").stream()
                                                        .filter(of ->
                                                                of.findValuesAsString("server")
                                                                        .contains("odd"))
                                                        .count()
                                                == 3);

                assertTrue(list.get("problems").toString().contains("odd"), list::toString);
                assertTrue(list.toString().contains("No subject alternative"), list::toString);
                assertTrue(list.toString().contains("127.0.0.2:" + nbd), list::toString);
                String refusal =
                        cluster.ashlarFails(
                                "--tls",
                                tls,
                                "volume",
                                "create",
                                "v",
                                "--size=1MiB",
                                "--mirrors=4",
                                "--min-in-sync=4");
                assertTrue(refusal.contains("odd"), refusal);
                String degraded =
                        cluster.ashlar(
                                "--tls",
                                tls,
                                "volume",
                                "create",
                                "v",
                                "--size=1MiB",
                                "--mirrors=4");
                assertTrue(degraded.contains("server-3") && !degraded.contains("odd"), degraded);
            }
        }
    }

    /** Checks that the first start of a healthy cluster logs no error or stack trace. */
    private static void assertQuiet(String log) {
        assertFalse(log.contains(" ERROR ") || log.contains("\tat "), log);
    }

    private static String uri(LocalCluster cluster, int server, String volume, Path client) {
        return cluster.uri("server-" + server, volume) + "?tls-certificates=" + client;
    }

    private static void refused(Path image, String uri, String word) {
        String answer = Program.runToFailure(LIMIT, "nbdcopy", image.toString(), uri);
        assertTrue(answer.contains(word), answer);
    }
}
