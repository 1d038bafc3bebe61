package io.ashlar.ops.backup;

import static io.ashlar.ops.testing.Failures.failureMessage;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.model.Labels;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.LabelledBackup;
import io.ashlar.ops.backup.store.SampleBackups;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClaimBackupsTest {

    private static final ClaimName DB = new ClaimName("shop", "db");
    private static final ClaimName FOREIGN = new ClaimName("bank", "db");

    private final List<LabelledBackup> store = new ArrayList<>();
    private final Set<String> damaged = new HashSet<>();
    private final ClaimBackups backups = new ClaimBackups(store, damaged);

    private Backup add(ClaimName claim, int volume, String name, long at, boolean restored) {
        Map<String, String> labels = new HashMap<>(claim.labels("gold"));
        if (restored) {
            labels.put(Labels.RESTORED_BY, "id");
        }
        Backup backup = SampleBackups.describe(volume, name, at);
        store.add(new LabelledBackup(backup, labels));
        return backup;
    }

    @Test
    void theNewestBackupOfAVolumeDoesNotDependOnClocks() {
        add(DB, 1, "first", 200, false);
        Backup second = add(DB, 1, "second", 100, false);
        assertEquals(second, backups.newest(DB, "cluster"));
    }

    @Test
    void aVolumeThatMovedToAnotherNamespaceKeepsItsLaterBackupsThere() {
        Backup own = add(DB, 1, "monday", 1, false);
        add(FOREIGN, 1, "secret", 2, false);
        assertEquals(own, backups.newest(DB, "cluster"));
        assertTrue(
                failureMessage(() -> backups.named(DB, "secret"))
                        .endsWith("its newest are monday"));
        failureMessage(() -> backups.named(DB, "pvc-1@secret"));
        assertFalse(
                failureMessage(() -> backups.newest(new ClaimName("shop", "x"), "cluster"))
                        .contains("bank"));
    }

    @Test
    void theBackupOfAClaimThatWasCreatedAgainEmptyIsNotChosenSilently() {
        Backup data = add(DB, 1, "monday", 1, false);
        add(DB, 2, "tuesday", 2, false);
        assertTrue(
                failureMessage(() -> backups.newest(DB, "cluster"))
                        .endsWith("are tuesday, monday"));
        assertEquals(data, backups.named(DB, "monday"));

        Backup afterRestore = add(DB, 3, "wednesday", 3, true);
        assertEquals(afterRestore, backups.newest(DB, "cluster"));
    }

    @Test
    void aRetainedVolumeThatIsStillBackedUpDoesNotReplaceItsSuccessor() {
        add(DB, 1, "before", 1000, true);
        Backup released = add(DB, 1, "after", 5000, true);
        Map<String, String> labels = new HashMap<>(store.removeLast().labels());
        labels.put(ClaimName.RELEASED_LABEL, "1970-01-01T00:00:02Z");
        store.add(new LabelledBackup(released, labels));
        assertEquals(released, backups.newest(DB, "cluster"));

        add(DB, 2, "restored", 3000, true);
        Backup current = add(DB, 2, "current", 4000, true);
        assertEquals(current, backups.newest(DB, "cluster"));
    }

    @Test
    void neitherOfTwoVolumesThatAreBackedUpAsOneClaimIsChosen() {
        add(DB, 1, "tuesday", 2, true);
        add(DB, 2, "monday", 1, true);
        add(DB, 2, "wednesday", 3, true);

        assertTrue(
                failureMessage(() -> backups.newest(DB, "cluster"))
                        .endsWith("are pvc-2@wednesday, pvc-1@tuesday"));
    }

    @Test
    void anEarlierVolumeIsNotChosenBecauseItsOnlyBackupRanLast() {
        add(DB, 1, "late", 2, true);
        add(DB, 2, "early", 1, true);

        assertTrue(failureMessage(() -> backups.newest(DB, "cluster")).contains("several volumes"));
    }

    @Test
    void aRenamedVolumeHasItsNewestBackupInEitherDirectory() {
        Backup newest = add(DB, 1, "tuesday", 2, false);
        store.add(
                new LabelledBackup(
                        SampleBackups.describe("renamed", 1, "monday", 1), DB.labels("gold")));
        assertEquals(newest, backups.newest(DB, "cluster"));

        Collections.reverse(store);
        assertEquals(newest, backups.newest(DB, "cluster"));
    }

    @Test
    void anOlderVolumeIsNotChosenWhileAnUnreadableOneMayBeTheClaims() {
        Backup older = add(DB, 1, "monday", 1, false);
        add(FOREIGN, 3, "foreign", 3, false);
        damaged.add("pvc-3");
        assertEquals(older, backups.newest(DB, "cluster"));

        damaged.add("pvc-2");
        assertTrue(
                failureMessage(() -> backups.newest(DB, "cluster"))
                        .endsWith("readable one is monday"));
        assertEquals(older, backups.named(DB, "monday"));
    }

    @Test
    void aNameThatTwoVolumesShareNeedsTheVolume() {
        add(DB, 1, "manual", 1, false);
        Backup second = add(DB, 2, "manual", 2, true);
        assertTrue(
                failureMessage(() -> backups.named(DB, "manual"))
                        .endsWith("pvc-1@manual, pvc-2@manual"));
        assertEquals(second, backups.named(DB, "pvc-2@manual"));
    }

    @Test
    void theListIsFilteredByNamespaceOrClaim() {
        add(DB, 2, "later", 2, true);
        add(DB, 1, "earlier", 1, false);
        add(new ClaimName("shop", "cache"), 3, "cache", 3, false);
        add(FOREIGN, 4, "foreign", 4, false);
        assertEquals(List.of("foreign", "cache", "earlier", "later"), names(Optional.empty()));
        assertEquals(List.of("cache", "earlier", "later"), names(Optional.of("shop")));
        assertEquals(List.of("earlier", "later"), names(Optional.of("shop/db")));
    }

    private List<String> names(Optional<String> filter) {
        return backups.report(filter).backups().stream().map(ClaimBackupsReport.Row::name).toList();
    }

    @Test
    void aTrialRestoreInAnotherClusterIsNotChosen() {
        add(DB, 1, "monday", 1, false);
        add(DB, 2, "tuesday", 2, true);
        Backup trial = SampleBackups.describe("staging", "pvc-2", 2, "tuesday", 2);
        store.add(new LabelledBackup(trial, store.removeLast().labels()));

        assertTrue(
                failureMessage(() -> backups.newest(DB, "cluster")).contains("several clusters"));
        assertEquals(trial, backups.newest(DB, "staging"));
    }
}
