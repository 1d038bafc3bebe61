package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.common.id.VolumeId;
import io.ashlar.common.time.Durations;
import io.ashlar.metadata.model.RewriteProgress.Undo;
import io.ashlar.ops.backup.store.SampleBackups;
import io.ashlar.ops.testing.SampleRewrites;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Starts operations in a cluster whose coordinators are paused. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WaitOptionsTest extends OnFakeSite {

    @BeforeEach
    void pauseTheCoordinators() {
        create("db", 2);
        site.coordinator.paused = true;
    }

    @ParameterizedTest
    @CsvSource({
        "server drain HOLDER, drained server-",
        "mirror move db --from HOLDER --to server-4, moved 1 mirror",
        "volume set db --mirrors 3, db"
    })
    void waitsOnlyOnRequest(String template, String result) {
        site.addServer();
        String line = template.replace("HOLDER", site.holder("db", 0));
        ashlar(line);
        ashlar(line + " --no-wait");
        ashlar(line + " --wait=false");
        assertContains(ashlar(1, line + " --timeout 0s"), "continues in the background");

        AtomicInteger queries = new AtomicInteger();
        site.beforeQuery =
                _ -> {
                    site.coordinator.paused = queries.incrementAndGet() < 6;
                    site.settle();
                };
        assertContains(ashlar(line + " --wait"), result);
        assertFalse(site.coordinator.paused);
    }

    @Test
    void waitingForADrainFailsIfTheMirrorsHaveNoTarget() {
        create("wide", 3);
        assertContains(ashlar(1, "server drain server-1 --wait"), "cannot be drained");
    }

    @Test
    void aCommandThatDoesNotWaitClaimsNoResult() {
        assertContains(ashlar("snapshot create db@a --no-wait"), "planned");
        assertEquals(
                "entering maintenance server-1\n",
                ashlar("server maintenance enter server-1 --force --no-wait"));
        ashlar("server maintenance exit server-1 --no-wait --timeout 1h");
    }

    @ParameterizedTest
    @CsvSource({"SNAPSHOT, 0", "DELETION, 1"})
    void aRefusedUndoIsNotReportedAsBegun(Undo undo, int code, @TempDir Path directory) {
        site.coordinator.paused = false;
        ashlar("volume protect db");
        VolumeId db = site.view("db").volume().id();
        site.accept(SampleRewrites.start(db, SampleRewrites.IMPORT, undo));
        assertEquals(code == 0, beginsWork(directory, code, "rewrite undo db --force"));
    }

    @ParameterizedTest
    @CsvSource({
        "0, restore db --to-file DIR/image",
        "1, restore db@sunday --to-file DIR/image",
        "1, restore db",
        "0, verify db",
        "1, verify other",
        "1, create other"
    })
    void onlyAnAcceptedBackupCommandIsReportedAsBegun(
            int code, String words, @TempDir Path store, @TempDir Path directory) {
        SampleBackups.create(store, "monday").close();
        String line = "backup " + words.replace("DIR", directory.toString()) + " --store " + store;

        assertEquals(code == 0, beginsWork(directory, code, line));
    }

    /** Runs a line as the background process does, and returns whether it releases its caller. */
    private boolean beginsWork(Path directory, int code, String line) {
        Path marker = directory.resolve("started");
        System.setProperty("ashlar.background.marker", marker.toString());
        try {
            ashlar(code, line + " --no-wait");
        } finally {
            System.clearProperty("ashlar.background.marker");
        }
        return Files.exists(marker);
    }

    @ParameterizedTest
    @CsvSource({"90, 90", "0s, 0", "5min, 300", "2h, 7200"})
    void aDurationWithoutAUnitIsInSeconds(String text, long seconds) {
        assertEquals(seconds, Durations.parse(text).toSeconds());
    }

    @ParameterizedTest
    @CsvSource({
        "2, snapshot create db@a --wait --no-wait, cannot be combined",
        "2, snapshot create db@a --timeout 5y, is not a duration",
        "2, snapshot create db@a --timeout 99999999999999999999, is not a duration",
        "1, snapshot create db@a --timeout -1, must not be negative",
        "1, volume flatten db --timeout 1 --no-wait, used with --no-wait",
        "1, volume import db /dev/stdin --no-wait, name a file"
    })
    void refusesInvalidOptions(int code, String line, String reason) {
        assertContains(ashlar(code, line), reason);
        assertEquals(0, site.view("db").snapshots().size());
    }
}
