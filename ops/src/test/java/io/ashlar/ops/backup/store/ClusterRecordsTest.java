package io.ashlar.ops.backup.store;

import static io.ashlar.ops.backup.store.ModelCluster.chosen;
import static io.ashlar.ops.cli.CommandRunner.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.crypt.SealingKey;
import io.ashlar.common.objects.ObjectStore;
import io.ashlar.common.value.Copy;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.StorageQuota;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The versions of a cluster's record, and what a plan makes of them. */
class ClusterRecordsTest {
    private static final ClusterRecord.Tenant TENANT =
            new ClusterRecord.Tenant(
                    "shop", "the-hash", Role.VOLUMES, "shop-", Quota.NONE, StorageQuota.NONE, 1, 0);
    private static final ClusterRecord.Receiver RECEIVER =
            new ClusterRecord.Receiver("chat", "slack", "host", "the-secret");

    private ModelBackups model = new ModelBackups();
    private ModelCluster old = new ModelCluster(model, 1);

    private void encrypt(Path directory) throws IOException {
        Path file =
                Files.writeString(
                        Files.createTempFile(directory, "key", ""), SealingKey.generate());
        model = new ModelBackups(Optional.of(BackupKey.read(file)));
        old = new ModelCluster(model, 1);
    }

    private RestorePlan plan() {
        return old.another(2).plan();
    }

    private ClusterRecord recordAt(Instant time) {
        return old.another(2)
                .plan(Optional.empty(), Optional.of(time))
                .record()
                .orElseThrow()
                .content();
    }

    private List<String> versions() {
        return model.store.names("/records/");
    }

    @Test
    void aDamagedRecordFallsBackToTheOneBeforeAndSaysSo() {
        old.create("db");
        old.backUp("db");
        old.rename("db", "orders");
        old.saveRecord();
        assertEquals(Set.of("orders"), chosen(plan()).keySet());

        model.store.flip(versions().getLast(), -1);

        assertEquals(Set.of("db"), chosen(plan()).keySet());
        assertContains(plan().warnings().toString(), "is damaged");
        old.saveRecord();
        assertEquals(Set.of("orders"), chosen(plan()).keySet());
    }

    @Test
    void aBackupThatIsNewerThanTheRecordOverrulesIt() {
        old.create("db");
        old.backUp("db");
        old.rename("db", "orders");
        old.create("new");
        old.backUp("orders");
        old.backUp("new");

        versions().stream().skip(1).forEach(model.store::delete);

        assertEquals(Set.of("orders", "new"), chosen(plan()).keySet());
    }

    @Test
    void aScheduledVolumeWithoutABackupIsMissingAndAnyOtherIsLeftOut() {
        old.create("db");
        old.create("never-saved");
        old.create("scratch");
        old.schedules.removeLast();
        old.backUp("db");

        assertEquals(
                List.of(
                        RestorePlan.Restorable.class,
                        RestorePlan.Missing.class,
                        RestorePlan.LeftOut.class),
                plan().volumes().stream().map(volume -> volume.choice().getClass()).toList());
    }

    @Test
    void anIdThatIsUsedAgainAfterARollbackDoesNotGetTheOtherVolumesData() {
        old.create("undone");
        old.backUp("undone");
        ModelCluster rolledBack = old.another(1);
        rolledBack.create("new");
        rolledBack.saveRecord();

        assertEquals(Map.of(), chosen(plan()));
    }

    @Test
    void aHalfRestoredVolumeDoesNotHideTheOneThatItsClusterHasDeleted() {
        old.create("db");
        Backup last = old.backUp("db").getFirst();
        old.replace("db", last);
        old.saveRecord();
        assertEquals(Map.of("db", last), chosen(old.plan()));
    }

    @Test
    void anEarlierTimeRevivesNoNamesakeThatWasAlreadyDeleted() {
        old.create("db");
        old.backUp("db");
        old.delete("db");
        old.create("db");
        old.saveRecord();
        assertEquals(Map.of(), chosen(old.plan(Optional.empty(), Optional.of(old.tick()))));
    }

    @Test
    void anEarlierTimeRevivesNoTokenThatHasExpiredSince(@TempDir Path directory)
            throws IOException {
        encrypt(directory);
        old.tenants = List.of(TENANT);
        old.create("db");
        old.backUp("db");
        Instant before = old.tick();
        old.tenants =
                List.of(
                        Copy.of(ClusterRecord.Tenant.class, TENANT)
                                .with(ClusterRecord.Tenant::expiresAtMillis, 5L)
                                .build());
        old.saveRecord();
        assertEquals(5, recordAt(before).tenants().getFirst().expiresAtMillis());
    }

    @Test
    void aVolumeThatHasLeftItsGroupKeepsItsLastBackup() {
        old.create("data", "index", "log");
        Backup last = old.backUp("data").get(1);
        old.schedules.getFirst().remove(old.volume("index").id());
        old.backUp("data");

        assertEquals(last, chosen(plan()).get("index"));
    }

    @Test
    void onlyChangesAreStoredAndOldVersionsAreThinnedOut() {
        old.create("v0");
        old.backUp("v0");
        old.saveRecord();
        assertEquals(1, versions().size());
        Instant first = old.tick();
        model.store.advance(Duration.ofDays(1));

        for (int i = 0; i < 300; i++) {
            old.rename("v" + i, "v" + (i + 1));
            old.saveRecord();
        }

        assertTrue(versions().size() < 105, versions()::toString);
        assertEquals("v0", recordAt(first).volumes().getFirst().name());
    }

    @Test
    void aSlowProcessDoesNotReplaceALaterVersion() {
        old.create("db");
        ClusterRecords.Version stale =
                new ClusterRecords.Version(old.tick().toEpochMilli(), "/store", old.record());
        old.rename("db", "orders");
        old.backUp("orders");

        assertFalse(model.backups().records(old.id.toString()).save(stale));
        assertEquals(1, versions().size());
    }

    @Test
    void aStoreWithoutAKeyGetsNoSecrets() {
        old.tenants = List.of(TENANT);
        old.receivers = List.of(RECEIVER);
        old.create("db");
        old.backUp("db");

        String stored =
                new String(model.store.read(versions().getFirst()), StandardCharsets.ISO_8859_1);
        assertContains(stored, "shop-");
        assertFalse(stored.contains("the-hash") || stored.contains("the-secret"), stored);
    }

    @Test
    void anEncryptedStoreHasTheSecretsButRevivesNoRevokedToken(@TempDir Path directory)
            throws IOException {
        encrypt(directory);
        old.tenants = List.of(TENANT);
        old.receivers = List.of(RECEIVER);
        old.create("db");
        old.backUp("db");
        Instant before = old.tick();
        assertEquals(old.record(), recordAt(before));
        assertFalse(
                new String(model.store.read(versions().getFirst()), StandardCharsets.ISO_8859_1)
                        .contains("shop-"));

        old.receivers = List.of(RECEIVER.withoutSecret());
        old.tenants = List.of();
        old.saveRecord();
        assertEquals(List.of(RECEIVER), recordAt(old.tick()).receivers());

        assertEquals("", recordAt(before).tenants().getFirst().hash());
    }

    @Test
    void thePlanNeedsRequestsInProportionToTheVolumes() {
        int small = requestsToPlan(100);
        int large = requestsToPlan(1000);

        assertTrue(large <= 10 * small, small + " and " + large);
    }

    private int requestsToPlan(int volumes) {
        ModelBackups store = new ModelBackups();
        ModelCluster cluster = new ModelCluster(store, 1);
        for (int first = 0; first < volumes; first += 50) {
            cluster.create(
                    IntStream.range(first, first + 50)
                            .mapToObj(i -> "v" + i)
                            .toArray(String[]::new));
            cluster.backUp("v" + first);
        }
        AtomicInteger requests = new AtomicInteger();
        ObjectStore counting =
                new ForwardingStore(store.store) {
                    @Override
                    public byte[] read(String name) {
                        requests.incrementAndGet();
                        return super.read(name);
                    }

                    @Override
                    public List<Entry> list(String prefix) {
                        requests.incrementAndGet();
                        return super.list(prefix);
                    }
                };
        RestorePlan.Scope all =
                new RestorePlan.Scope("", Set.of(), Optional.empty(), Optional.empty());
        assertEquals(
                volumes,
                chosen(store.backups(counting).planRestore(all, cluster.another(2).id)).size());
        return requests.get();
    }
}
