package io.ashlar.ops.health.cli;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.testing.MemoryCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SafetyCommandTest extends CommandRunner {

    private final MemoryCluster cluster = MemoryCluster.takingSnapshots();

    SafetyCommandTest() {
        connectTo(cluster);
    }

    private void backUp(String name) {
        cluster.takeSnapshot(name, "s");
        SnapshotRow taken = cluster.snapshots().getLast();
        long now = cluster.ask(new Query.ListJobs(List.of()), Answer.Jobs.class).nowMillis();
        cluster.accept(
                new Command.RecordBackup(
                        new BackupRow(taken.volume(), taken.id(), now, "/store", "s", List.of()),
                        0,
                        0));
    }

    @Test
    void theWorstVolumeComesFirstAndDecidesTheHeadline() {
        cluster.create("db", 3);
        backUp("db");
        cluster.create("scratch", 3);
        cluster.label("scratch", Map.of("backup", "none"));
        succeeds("safety", "no volume is known to be at risk");

        cluster.create("new", 3);
        assertContains(ashlar(1, "safety"), "1 volume at risk; new: no recent backup is recorded");
        cluster.create("single", 1);
        assertContains(
                ashlar(1, "safety --limit 1"),
                "2 volumes at risk; single: only one copy is usable",
                "and 3 more");
    }

    @Test
    void aLostCopyAndAnOldBackupAreRisks() {
        cluster.create("db", 3);
        backUp("db");
        cluster.expire(1);
        assertContains(ashlar(1, "safety"), "db: a copy is missing", "2 of 3");
        cluster.pass(Duration.ofDays(8));
        assertContains(ashlar(1, "safety"), "no recent backup is recorded; a copy is missing");
    }
}
