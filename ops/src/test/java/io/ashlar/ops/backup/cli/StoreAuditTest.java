package io.ashlar.ops.backup.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Command;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.RecoveryKit;
import io.ashlar.ops.backup.store.SampleBackups;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.testing.FaultyClient;
import io.ashlar.ops.testing.MemoryCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the audit records of actions on the store "main", which has the backups a, b and c. */
class StoreAuditTest extends CommandRunner {

    private final FaultyClient cluster = new FaultyClient(MemoryCluster.withTwoVolumes());
    private final List<String> records = new ArrayList<>();
    private final Path directory;

    StoreAuditTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        connectTo(cluster);
        for (String name : List.of("main", "other")) {
            Files.createDirectory(directory.resolve(name));
            succeeds(
                    line(
                            "store add "
                                    + name
                                    + " DIR/"
                                    + name
                                    + " --save-kit DIR/"
                                    + name
                                    + ".kit"));
        }
        try (Backups backups =
                Backups.open(
                        RecoveryKit.read(directory.resolve("main.kit")), /* uncached= */ false)) {
            SampleBackups.add(backups, "a", "b", "c");
        }
    }

    private String line(String text) {
        return text.replace("DIR", directory.toString());
    }

    private void collectRecords() {
        cluster.on(Command.RecordAction.class)
                .before(c -> records.add(c.action() + " " + c.subject() + " " + c.detail()));
    }

    private void refuseRecords() {
        cluster.on(Command.RecordAction.class).refuse(ErrorCode.IO, "not recorded");
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.sorted().toList();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "backup delete db@a --yes --store main, backup.delete db@a store=main",
        "backup restore db@a --to-file DIR/image --store main, backup.export db@a store=main file=DIR/image",
        "store copy main other db, store.copy db store=main to=other",
        "store kit main DIR/kit, store.kit main file=DIR/kit",
        "store set main --save-kit DIR/kit, store.kit main file=DIR/kit"
    })
    void anActionLeavesOneRecordOrIsNotDone(String command, String record) throws IOException {
        List<Path> before = files();
        var refusal = cluster.on(Command.RecordAction.class).refuse(ErrorCode.IO, "not recorded");
        fails("not recorded", line(command));
        assertEquals(before, files());

        refusal.end();
        collectRecords();
        succeeds(line(command));
        assertEquals(List.of(line(record)), records);
    }

    @Test
    void aBackupIsNotServedWithoutARecord() {
        refuseRecords();
        fails("not recorded", line("backup serve db@a --socket DIR/socket --store main"));
    }

    @Test
    void aPruningRecordsEachDeletionAndNothingElse() {
        collectRecords();
        String prune = "backup prune db --keep 1 --store main --cluster " + new UUID(1, 1);
        succeeds(prune + " --dry-run");
        fails("there is no backup", "backup delete db@typo --yes --store main");
        assertEquals(List.of(), records);

        succeeds(prune);

        assertEquals(
                List.of("backup.delete db@a store=main", "backup.delete db@b store=main"), records);
    }

    @Test
    void aKitIsRecordedIfTheClusterAnswersAndWorksIfNot() {
        collectRecords();
        succeeds(line("backup delete db@a --yes --kit DIR/main.kit"));
        assertEquals(List.of(line("backup.delete db@a store=DIR/main")), records);

        FaultyClient down = new FaultyClient(cluster);
        down.on(Command.RecordAction.class).refuse(ErrorCode.IO, "not recorded");
        assertContains(
                CommandRunner.on(down).ashlar(line("backup delete db@b --yes --kit DIR/main.kit")),
                "the audit log has no record");
        assertFalse(
                new CommandRunner()
                        .ashlar(line("backup delete db@c --yes --kit DIR/main.kit"))
                        .contains("audit"));
    }
}
