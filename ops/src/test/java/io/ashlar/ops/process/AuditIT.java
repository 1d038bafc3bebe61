package io.ashlar.ops.process;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AuditEntry;
import io.ashlar.metadata.model.AuditFilter;
import io.ashlar.metadata.model.AuditRow;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.cli.AuditedCommands;
import io.ashlar.ops.health.notify.Webhook;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the audit records of the commands that need servers. */
@Tag("long")
@Tag("full")
class AuditIT {

    @TempDir Path scratch;
    @AutoClose private final LocalCluster cluster = LocalCluster.startWithAgents("audit");

    @Test
    void eachCommandLeavesItsRecords() throws IOException {
        Files.createDirectory(scratch.resolve("main"));
        Files.createDirectory(scratch.resolve("spare"));
        Files.writeString(scratch.resolve("image"), "data".repeat(1 << 18));
        try (Webhook webhook = new Webhook();
                Program _ = cluster.startRunner("r1", scratch)) {
            AuditedCommands.assertRecords(
                    AuditedCommands.ON_SERVERS
                            .replace("DIR", scratch.toString())
                            .replace("HOOK", webhook.url()),
                    this::run,
                    this::recordsOfTheUser);
        }
    }

    private String run(String line) {
        if (line.startsWith("volume handover")) {
            // A volume without a client loses its coordinator after a second.
            try (BulkClient _ = cluster.attach("server-1", "db")) {
                return cluster.ashlar(line.split(" "));
            }
        }
        return line.endsWith(" !")
                ? cluster.ashlarFails(line.replace(" !", "").split(" "))
                : cluster.ashlar(line.split(" "));
    }

    private List<AuditEntry> recordsOfTheUser() {
        List<AuditEntry> all =
                cluster
                        .metadata()
                        .ask(
                                new Query.ReadAudit(1, false, 1000, AuditFilter.ALL),
                                Answer.AuditRows.class)
                        .rows()
                        .stream()
                        .map(AuditRow::entry)
                        .toList();
        String user = System.getenv().getOrDefault("SUDO_USER", System.getProperty("user.name"));
        // A new master key is refused as often as the command asks before the servers have loaded
        // it.
        return all.stream()
                .filter(entry -> !entry.result().equals("LOCKED"))
                .filter(entry -> entry.actor().equals(user + "@local"))
                .toList();
    }
}
