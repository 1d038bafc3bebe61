package io.ashlar.ops.backup.store;

import static io.ashlar.ops.backup.store.ModelCluster.chosen;
import static io.ashlar.ops.cli.CommandRunner.assertContains;
import static io.ashlar.ops.testing.Failures.failureMessage;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.BackupTask;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A restored cluster continues the backups of the lost one, and neither harms the other's. */
class BackupTakeoverTest {
    private final ModelBackups model = new ModelBackups();
    private final ModelCluster old = new ModelCluster(model, 1);
    private final ModelCluster next = old.another(2);
    private final ModelCluster third = old.another(3);
    private final List<Backup> earlier = new ArrayList<>();

    BackupTakeoverTest() {
        old.create("db");
        for (int i = 0; i < 3; i++) {
            old.volume("db").data().write(0, 64 * i, 64);
            earlier.addAll(old.backUp("db"));
        }
    }

    private static List<String> names(List<Backup> backups) {
        return backups.stream().map(Backup::fullName).toList();
    }

    @Test
    void theFirstBackupSendsOnlyWhatDiffers() {
        next.restore(next.plan(), false);
        next.volume("db").data().write(0, 5, 1).trim(0, 9, 1);

        Backup first = next.backUp("db").getFirst();

        assertTrue(first.sent() < 2 * Blocks.SIZE, first::toString);
        next.checked(first);
    }

    @Test
    void theFirstBackupDoesNotBuildOnDamage() {
        next.restore(next.plan(), false);
        model.store.names("-data-").forEach(pack -> model.store.flip(pack, -1));

        next.checked(next.backUp("db").getFirst());
    }

    @Test
    void retentionCoversTheOldBackupsThroughTwoLosses() {
        next.restore(next.plan(), false);
        assertEquals(names(earlier.subList(0, 1)), next.backUpAndKeep("db", 3));
        third.restore(third.plan(), false);

        assertEquals(3, third.backUpAndKeep("db", 1).size());
        third.checked(model.list().getFirst());
        assertEquals(1, model.list().size());
    }

    @Test
    void soDoesAManualPruning() {
        next.restore(next.plan(), false);
        next.backUp("db");

        model.backups()
                .prune(
                        "db",
                        BackupTask.Keep.newest(2),
                        Optional.of(next.id.toString()),
                        false,
                        () -> {});

        assertEquals(2, model.list().size());
        assertEquals(List.of(), model.warnings);
    }

    @Test
    void aRestoreOfAnEarlierTimeKeepsTheLastBackupOfTheLostCluster() {
        Instant then = Instant.ofEpochMilli(earlier.getFirst().atMillis());
        next.restore(next.plan(Optional.empty(), Optional.of(then)), false);

        assertEquals(Map.of("db", earlier.getFirst()), chosen(third.plan()));
        assertEquals(names(earlier.subList(0, 2)), next.backUpAndKeep("db", 1));
    }

    @Test
    void aLaterManualBackupDoesNotKeepTheRestoredOneFromExpiring() {
        old.backUpManually("db");
        Instant then = Instant.ofEpochMilli(earlier.getLast().atMillis());
        next.restore(next.plan(Optional.empty(), Optional.of(then)), false);
        assertEquals(names(earlier), next.backUpAndKeep("db", 1));
    }

    @Test
    void thatBackupAlsoSurvivesTheNextTakeover() {
        Instant then = Instant.ofEpochMilli(earlier.getFirst().atMillis());
        next.restore(next.plan(Optional.empty(), Optional.of(then)), false);
        next.backUp("db");
        third.restore(third.plan(), false);

        third.backUpAndKeep("db", 1);

        assertTrue(model.list().contains(earlier.getLast()));
    }

    @Test
    void aLaterReplacementIsNotRestoredFromTheBackupsThatWereTakenOver() {
        next.restore(next.plan(), false);
        next.volume("db").data().write(0, 0, 1);
        next.replace("db", next.backUp("db").getFirst());
        next.saveRecord();

        assertEquals(Map.of(), chosen(third.plan()));
    }

    @Test
    void aReplacementFromAnOlderBackupKeepsTheLastBackupOfTheLostCluster() {
        next.restore(next.plan(), false);
        next.replace("db", earlier.getFirst());
        next.backUpAndKeep("db", 1);
        assertTrue(model.list().contains(earlier.getLast()));

        third.restore(third.plan(), false);
        third.backUpAndKeep("db", 1);
        assertTrue(model.list().contains(earlier.getLast()));
    }

    @Test
    void theLastBackupOfAVolumeThatTheLostClusterHadReplacedIsKept() {
        old.replace("db", earlier.getFirst());
        Backup continued = old.backUp("db").getFirst();
        next.restore(next.plan(), false);
        next.backUpAndKeep("db", 1);
        next.backUpAndKeep("db", 1);
        assertTrue(model.list().contains(earlier.getLast()));
        assertFalse(model.list().contains(continued));
    }

    @Test
    void aSuccessorsBackupIsTheLaterOneAlthoughItsClockIsBehind() {
        model.store.advance(Duration.ofHours(2));
        old.backUp("db");
        model.store.advance(Duration.ofHours(-1));
        next.restore(next.plan(), false);
        Backup last = next.backUp("db").getFirst();
        assertEquals(Map.of("db", last), chosen(third.plan(Optional.of(next), Optional.empty())));
    }

    @Test
    void aSuccessorMayUseTheNameOfAVolumeThatWasDeleted() {
        old.create("other");
        old.backUp("other");
        old.delete("other");
        old.saveRecord();
        assertContains(
                failureMessage(() -> model.backups().requireOwnCluster(third.id, "other")),
                "another cluster");
        next.restore(next.plan(), false);
        third.restore(third.plan(), false);

        assertDoesNotThrow(() -> model.backups().requireOwnCluster(third.id, "other"));
    }

    /** A third cluster never gets wrong data meanwhile, and a repetition completes the takeover. */
    @ParameterizedTest
    @EnumSource(names = {"FAILS", "LOSES_REPLY", "KILLS"})
    void aTakeoverSurvivesAFaultInEachRequest(FaultyStore.Kind kind) {
        int request = 0;
        while (new BackupTakeoverTest().takeOverDespite(new FaultyStore.Fault(request, kind))) {
            request++;
        }
        assertTrue(request >= 7, request + " requests");
    }

    /** Returns false if the takeover has fewer requests. */
    private boolean takeOverDespite(FaultyStore.Fault fault) {
        RestorePlan plan = next.plan();
        next.restore(plan, true);
        FaultyStore store = new FaultyStore(model.store, fault, _ -> {});
        try {
            next.takeOver(plan, model.backups(store));
            assertTrue(store.requests() <= fault.request(), () -> fault + " went unnoticed");
            return false;
        } catch (StorageException e) {
            assertEquals(ErrorCode.UNAVAILABLE, e.code());
        }
        assertEquals(
                Map.of("db", earlier.getLast()),
                chosen(third.plan(Optional.of(old), Optional.empty())));

        if (next.plan().cluster().equals(old.id.toString())) {
            next.takeOver(next.plan(), model.backups());
        }
        assertEquals(next.id.toString(), third.plan().cluster(), fault::toString);
        assertEquals(names(earlier), next.backUpAndKeep("db", 1), fault::toString);
        next.checked(model.list().getFirst());
        return true;
    }

    @Test
    void withoutAClusterTheNameMeansTheSuccessorButNoTrial() {
        RestorePlan plan = next.plan();
        next.restore(plan, true);
        Backup last = next.backUp("db").getFirst();
        assertContains(
                failureMessage(() -> model.backups().find("db", Optional.empty())),
                "several volumes");
        next.takeOver(plan, model.backups());
        assertEquals(last, model.backups().find("db", Optional.empty()));
        old.backUp("db");
        assertContains(
                failureMessage(() -> model.backups().find("db", Optional.empty())),
                "several volumes");
    }

    @Test
    void aTrialTakesNothingOver() {
        next.restore(next.plan(), true);

        assertContains(
                failureMessage(() -> model.backups().requireOwnCluster(next.id, "db")),
                "another cluster");
        assertEquals(old.id.toString(), third.plan().cluster());
        assertEquals(List.of(), next.backUpAndKeep("db", 1));
    }

    @Test
    void aClusterThatReturnsAndItsSuccessorPruneOnlyTheirOwn() {
        next.restore(next.plan(), false);
        model.backups().requireOwnCluster(next.id, "db");
        List<Backup> successors = next.backUp("db");
        List<Backup> returned = old.backUp("db");

        assertEquals(names(successors), next.backUpAndKeep("db", 1));
        assertContains(model.warnings.toString(), "after this one took over");
        assertEquals(names(earlier), old.prune(returned, 1));
        assertEquals(2, model.list().size());
        model.list().forEach(old::checked);
        assertContains(failureMessage(third::plan), "--cluster ID");
    }

    @Test
    void aClusterThatIsLostBeforeItsFirstBackupIsRestoredFromThoseThatItTookOver() {
        next.restore(next.plan(), false);
        next.rename("db", "orders");
        next.saveRecord();

        assertEquals(next.id.toString(), third.plan().cluster());
        assertEquals(Map.of("orders", earlier.getLast()), chosen(third.plan()));
    }
}
