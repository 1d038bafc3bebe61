package io.ashlar.ops.machine.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.nvme.auth.HostSecrets;
import io.ashlar.dataplane.nvme.auth.TlsPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Checks the server's options for the authentication of NVMe hosts. */
class NvmeSecretsOptionTest {

    private static HostSecrets secrets(String... words) {
        return CommandLine.populateCommand(new NvmeOptions(), words)
                .config()
                .orElseThrow()
                .secrets();
    }

    private static boolean asks(HostSecrets secrets, String host) {
        return !secrets.admitsUnauthenticated(host);
    }

    @Test
    void asksTheListedHostsOrAll(@TempDir Path folder) throws IOException {
        Path file = Files.createTempFile(folder, "secrets", ""); // readable only by its owner
        Files.writeString(
                file, "nqn.listed DHHC-1:00:ia6zGodOr4SEG0Zzaw398rpY0wqipUWj4jWjUh4HWUz6aQ2n:");
        String option = "--nvme-secrets=" + file;
        assertFalse(asks(secrets("--nvme=127.0.0.1"), "nqn.listed"));
        assertTrue(asks(secrets("--nvme=127.0.0.1", option), "nqn.listed"));
        assertFalse(asks(secrets("--nvme=127.0.0.1", option), "nqn.other"));
        assertTrue(
                asks(secrets("--nvme=127.0.0.1", option, "--nvme-require-auth=ON"), "nqn.other"));
        assertFalse(
                asks(secrets("--nvme=127.0.0.1", option, "--nvme-require-auth=OFF"), "nqn.other"));
    }

    @Test
    void usesTlsOnlyIfAsked() {
        assertEquals(TlsPolicy.OFF, secrets("--nvme=127.0.0.1").tls());
        assertEquals(
                new HostSecrets(List.of(), true, TlsPolicy.OPTIONAL),
                secrets("--nvme=127.0.0.1", "--nvme-tls=OPTIONAL", "--nvme-require-auth=ON"));
    }

    @Test
    void refusesOptionsThatWouldHaveNoEffect() {
        assertThrows(IllegalArgumentException.class, () -> secrets("--nvme-tls=REQUIRED"));
        assertThrows(IllegalArgumentException.class, () -> secrets("--nvme-secrets=file"));
        assertThrows(
                IllegalArgumentException.class,
                () -> secrets("--nvme=127.0.0.1", "--nvme-require-auth=ON"));
    }
}
