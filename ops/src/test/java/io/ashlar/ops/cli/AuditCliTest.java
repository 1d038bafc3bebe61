package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AuditEntry;
import io.ashlar.ops.testing.MemoryCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code ashlar audit}, and the records of commands that change no table. */
class AuditCliTest extends CommandRunner {

    private final MemoryCluster cluster = MemoryCluster.withTwoVolumes();

    AuditCliTest() {
        connectTo(cluster);
    }

    @Test
    void theLogAndTheEventsShowWhoDidWhat() throws IOException {
        ashlar("volume rename data old");
        ashlar(1, "volume delete missing");
        succeeds(
                "audit --actor alice --action volume.rename",
                "alice@store-1",
                "192.0.2.1",
                "data",
                "to=old");
        assertEquals("no records", ashlar("audit --actor bob").strip());
        assertEquals("no records", ashlar("audit --before 2020-01-01T00:00:00Z").strip());
        assertEquals(1, json("audit --last 1 -o json").get("records").size());
        succeeds("events --actor alice", "renamed to old (by alice@store-1)");
        assertFalse(ashlar("events --actor bob").contains("renamed"));
    }

    @Test
    void anExportIsRecordedFirstAndDoesNotRunUnrecorded(@TempDir Path directory) {
        ashlar(1, "volume export missing " + directory.resolve("image"));
        assertEquals(
                List.of("ok", "NOT_FOUND"),
                cluster.audit().stream()
                        .filter(one -> one.action().equals("volume.export"))
                        .map(AuditEntry::result)
                        .toList());

        var copies = cluster.on(Query.CopyTables.class).before(_ -> {});
        cluster.on(Command.RecordAction.class)
                .before(_ -> {
                    throw new StorageException(ErrorCode.UNAVAILABLE, "no quorum");
                });
        ashlar(1, "metadata export --out " + directory.resolve("tables"));
        assertEquals(0, copies.seen());
    }

    @Test
    void theRecordedCommandsExist() {
        for (String name :
                Stream.concat(AuditStrategy.BEFORE.stream(), AuditStrategy.AFTER.stream())
                        .toList()) {
            succeeds(name + " --help", "ashlar " + name);
        }
    }
}
