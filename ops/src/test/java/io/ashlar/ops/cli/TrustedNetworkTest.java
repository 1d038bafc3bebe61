package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A port beyond loopback needs authentication or consent. No test here opens a port. */
class TrustedNetworkTest extends CommandRunner {

    @TempDir private Path scratch;

    /** Writes a daemon's file, with a line for each part between plus signs. */
    private Path config(String daemon, String lines) throws IOException {
        return Files.writeString(
                scratch.resolve(daemon + ".conf"), lines.replace('+', '\n') + "\n");
    }

    @ParameterizedTest
    @CsvSource({
        "server, peer = 192.0.2.1:1",
        "server, nbd = 192.0.2.1:1",
        "server, nbd = [::]:1",
        "server, nbd-also = 0.0.0.0:1",
        "server, nbd = 192.0.2.1:1 + trusted-network = false",
        "server, nbd = 192.0.2.1:1 + tls = /tls",
        "server, nbd = 192.0.2.1:1 + tls = /tls + nbd-tls = optional",
        "server, nvme = 192.0.2.1 + tls = /tls + nbd-tls = mutual",
        "server, nvme = 192.0.2.1 + nvme-tls = optional",
        "server, nvme = 192.0.2.1 + nvme-secrets = /secrets",
        "metadata, peers = m1@192.0.2.1:1 + id = m1",
        "metadata, listen = 0.0.0.0:1 + peers = m1@127.0.0.1:1 + id = m1"
    })
    void anOpenPortIsRefusedWithItsLineUntilTheOperatorConsents(String daemon, String lines)
            throws IOException {
        Path file = config(daemon, lines);
        Path data = scratch.resolve("data");

        assertContains(
                ashlar(1, "config check " + file), "line 1 is refused", "trusted-network = true");
        fails("without authentication", daemon + " --config " + file + " --dir " + data);
        assertTrue(Files.notExists(data));

        config(daemon, lines.replace("trusted-network = false", "") + "+trusted-network = true");
        succeeds("config check " + file);
    }

    @ParameterizedTest
    @CsvSource({
        "server, peer = 127.8.9.10:1 + nbd = [::1]:2 + nvme = localhost",
        "server, peer = 192.0.2.1:1 + tls = /tls",
        "server, nbd = 192.0.2.1:1 + tls = /tls + nbd-tls = mutual",
        "server, nvme = 192.0.2.1 + nvme-tls = required",
        "server, nvme = 192.0.2.1 + nvme-tls = optional + nvme-require-auth = on",
        "server, metrics = 0.0.0.0:1",
        "metadata, peers = m1@192.0.2.1:1 + id = m1 + tls = /tls"
    })
    void loopbackAndAuthenticatedPortsNeedNoConsent(String daemon, String lines)
            throws IOException {
        succeeds("config check " + config(daemon, lines));
    }

    @ParameterizedTest
    @CsvSource({
        "0, db db-* rw",
        "0, anonymous public ro",
        "0, anonymous * none + * * rw",
        "0, * * none",
        "1, * public ro",
        "1, anonymous public ro + * * rw"
    })
    void onlyARuleThatNamesAnonymousClientsAdmitsThem(int code, String rules) throws IOException {
        String server = "nbd = 192.0.2.1:1 + tls = /tls + nbd-access = " + config("access", rules);

        ashlar(code, "config check " + config("server", server));
        succeeds("config check " + config("server", server + "+nbd-tls = mutual"));
    }

    @Test
    void theApiNeedsACertificate() throws IOException {
        assertContains(
                ashlar(1, "config check " + config("api", "listen = 192.0.2.1:1")),
                "line 1",
                "unencrypted");
    }

    @Test
    void aBackupAndTheConsoleAreServedBeyondLoopbackOnlyWithConsent() {
        fails("--trusted-network", "backup serve db --listen 192.0.2.1:1 --store " + scratch);
        fails("--trusted-network", "console --listen 192.0.2.1:1");
    }
}
