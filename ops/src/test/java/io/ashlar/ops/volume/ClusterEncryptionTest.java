package io.ashlar.ops.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.crypt.SealingKey;
import io.ashlar.common.crypt.VolumeKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.server.control.ClusterKeyCache;
import io.ashlar.dataplane.server.control.Notices;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.EncryptionRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.testing.FaultyClient;
import io.ashlar.ops.testing.MemoryCluster;
import io.ashlar.ops.testing.SealedTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the life of the cluster's master keys, with a server's real cache of them. */
class ClusterEncryptionTest {
    private final Path directory;
    private final TlsFiles tls;

    ClusterEncryptionTest(@TempDir Path directory) {
        this.directory = directory;
        tls = SealedTls.create(directory.resolve("tls"));
    }

    /** A cluster whose servers load the keys after each change. */
    private final class Site {
        final MemoryCluster cluster = MemoryCluster.takingSnapshots();
        final FaultyClient link = new FaultyClient(cluster);
        final ClusterEncryption encryption =
                new ClusterEncryption(
                        ClusterAccess.over(link, () -> Optional.of(tls)), Duration.ZERO);
        MasterKeys file = MasterKeys.NONE;
        ClusterKeyCache cache = newCache();

        Site() {
            cluster.on(Command.ConfigureEncryption.class).after((_, _) -> report());
        }

        ClusterKeyCache newCache() {
            return new ClusterKeyCache(cluster, new Notices(), tls.directory());
        }

        MasterKeys loaded() {
            return file.and(cache::keys);
        }

        void report() {
            cache.poll();
            List.of(1, 2, 3)
                    .forEach(n ->
                            cluster.heartbeat(
                                    n, MemoryCluster.CURRENT.withMasterKeys(loaded().ids())));
        }

        /** Has a volume, its clone, one that can be undeleted, and one that has left a snapshot. */
        Site filled() {
            cluster.createVolume("plain");
            encryption.require(true);
            List.of("db", "deleted", "retained").forEach(cluster::createVolume);
            List.of("db", "retained").forEach(name -> cluster.takeSnapshot(name, "s"));
            cluster.accept(
                    new Command.CloneSnapshot(
                            UUID.randomUUID(), "db", "s", "clone", 0, new VolumePolicy(1, 1)));
            cluster.accept(new Command.DeleteVolume("deleted", true));
            cluster.accept(new Command.DeleteVolume("retained", true, false, true).permanently());
            return this;
        }

        List<VolumeRow> encrypted() {
            return cluster.tables().volumes().rows().stream()
                    .filter(row -> row.policy().key().isPresent())
                    .toList();
        }

        Map<VolumeId, VolumeKey> volumeKeys(MasterKeys keys) {
            return encrypted().stream()
                    .collect(
                            Collectors.toMap(
                                    VolumeRow::id,
                                    row ->
                                            keys.unwrap(
                                                    row.policy().key().orElseThrow(), row.name())));
        }

        EncryptionRow state() {
            return ClusterEncryption.state(cluster);
        }

        MasterKeys kit(String name) {
            encryption.writeKit(directory.resolve(name));
            return MasterKeys.open(directory.resolve(name));
        }

        /** Returns a time after the creation of the present key. */
        Instant later() {
            Instant later = Instant.ofEpochMilli(state().keys().getFirst().createdMillis() + 1);
            while (Instant.now().isBefore(later)) {
                Thread.onSpinWait();
            }
            return later;
        }
    }

    private static void assertRefused(String reason, Runnable action) {
        String message =
                String.valueOf(assertThrows(StorageException.class, action::run).getMessage());
        assertTrue(message.contains(reason), message);
    }

    private void setSealingKey(String text) throws IOException {
        Files.writeString(tls.directory().resolve(SealingKey.FILE), text);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReplacementResumesAfterItWasKilledAtAnyRequest(boolean takesEffect) {
        for (int step = 0; ; step++) {
            Site site = new Site().filled();
            Map<VolumeId, VolumeKey> before = site.volumeKeys(site.loaded());
            MasterId old = site.state().current().orElseThrow();
            Instant since = site.later();
            var kill = site.link.on(Object.class).skipping(step);
            var _ = takesEffect ? kill.loseReply() : kill.loseRequest();
            boolean ended =
                    StorageException.unless(
                                    ErrorCode.UNAVAILABLE, () -> site.encryption.replaceKey(since))
                            .isPresent();
            kill.end();
            assertEquals(before, site.volumeKeys(site.loaded()), "all volumes stay usable");
            site.cluster.createVolume("meanwhile");

            site.encryption.replaceKey(since);
            MasterId next = site.state().current().orElseThrow();
            assertEquals(
                    List.of(next, old),
                    site.state().keys().stream().map(EncryptionRow.Key::id).toList());
            Map<VolumeId, VolumeKey> after =
                    site.volumeKeys(MasterKeys.of(List.of(site.loaded().find(next).orElseThrow())));
            assertEquals(5, after.size());
            assertTrue(after.entrySet().containsAll(before.entrySet()));
            if (ended) {
                assertTrue(step > 10, "steps: " + step);
                return;
            }
        }
    }

    @Test
    void theKitOpensAllVolumesAndIsOutdatedByAReplacement() {
        Site site = new Site().filled();
        assertEquals(EncryptionRow.Kit.UNCONFIRMED, site.state().kit());
        MasterKeys first = site.kit("first");
        assertEquals(site.volumeKeys(site.loaded()), site.volumeKeys(first));
        site.encryption.confirmKit(first);
        assertEquals(EncryptionRow.Kit.CONFIRMED, site.state().kit());

        site.encryption.replaceKey(site.later());
        assertEquals(EncryptionRow.Kit.OUTDATED, site.state().kit());
        assertRefused("lacks master key", () -> site.encryption.confirmKit(first));
        assertRefused("is not overwritten", () -> site.kit("first"));
        MasterKeys second = site.kit("second");
        assertEquals(site.state().current(), Optional.of(second.current()));
        assertTrue(second.ids().containsAll(first.ids()));
        site.encryption.confirmKit(second);
        assertEquals(EncryptionRow.Kit.CONFIRMED, site.state().kit());
    }

    @Test
    void aKitThatIsNewerThanTheTablesDoesNotLeaveAReplacedKeyInUse() throws IOException {
        Site site = new Site().filled();
        var _ = site.kit("old");
        Path newer = directory.resolve("newer");
        Files.writeString(
                newer,
                "successor " + "ab".repeat(32) + "\n" + Files.readString(directory.resolve("old")));
        Files.setPosixFilePermissions(newer, PosixFilePermissions.fromString("rw-------"));

        site.encryption.importKeys(MasterKeys.open(newer));
        assertEquals("successor", site.state().current().orElseThrow().name());
    }

    @Test
    void theKitReplacesALostSealingKey() throws IOException {
        Site site = new Site().filled();
        MasterKeys kit = site.kit("kit");
        setSealingKey(SealingKey.generate());
        site.report();
        assertEquals(kit.ids(), site.loaded().ids(), "a running server keeps its keys");
        site.cache = site.newCache();
        site.report();
        assertEquals(Set.of(), site.loaded().ids());
        assertRefused("does not decrypt", () -> site.encryption.replaceKey(site.later()));

        site.encryption.importKeys(kit);
        assertEquals(site.volumeKeys(kit), site.volumeKeys(site.loaded()));
    }

    @Test
    void aKeyThatNoServerCanReadIsNeverUsed() throws IOException {
        Site site = new Site();
        site.cache = new ClusterKeyCache(site.cluster, new Notices(), directory);
        assertRefused("has not loaded master key", () -> site.encryption.require(true));
        assertFalse(site.state().required());

        setSealingKey(SealingKey.generate());
        site.cache = site.newCache();
        site.encryption.require(true);
        assertEquals(site.loaded().ids(), site.kit("kit").ids());
    }

    @Test
    void volumesOfAKeyFileAreRewrappedOnlyAfterItsImport() throws IOException {
        Site site = new Site();
        Path path =
                Files.writeString(
                        Files.createTempFile(directory, "", ""), "2026 " + "ab".repeat(32));
        site.file = MasterKeys.open(path);
        assertEquals(List.of(), site.encryption.replaceKey(Instant.EPOCH));
        site.encryption.reseal();
        assertEquals(EncryptionRow.NONE, site.state());
        site.encryption.require(true);
        site.cluster.accept(
                new Command.CreateVolume(
                        UUID.randomUUID(),
                        "db",
                        1 << 20,
                        0,
                        new VolumePolicy(1, 1).withKey(VolumeCreation.newKey(Optional.of(path)))));
        assertEquals(List.of(), site.encryption.replaceKey(site.later()));

        Map<VolumeId, VolumeKey> before = site.volumeKeys(site.file);
        site.encryption.importKeys(site.file);
        assertEquals(List.of("db"), site.encryption.replaceKey(site.later()));
        assertEquals(before, site.volumeKeys(MasterKeys.of(site.cache.keys())));
    }

    @Test
    void resealedKeysAreLoadedByARestartedServer() {
        Site site = new Site().filled();
        MasterKeys kit = site.kit("kit");
        Answer before = site.cluster.ask(new Query.ReadMasterKeys());
        site.encryption.reseal();
        assertNotEquals(before, site.cluster.ask(new Query.ReadMasterKeys()));
        site.cache = site.newCache();
        site.report();
        assertEquals(kit.ids(), site.loaded().ids());
    }

    @Test
    void keysWithAnEarlierSealingKeyAreCounted() throws IOException {
        Site site = new Site().filled();
        Path file = tls.directory().resolve(SealingKey.FILE);
        Files.writeString(file, SealingKey.generate().strip() + "\n" + Files.readString(file));
        SealingKey next =
                ClusterAccess.over(site.cluster, () -> Optional.of(tls)).sealingKey().orElseThrow();
        assertEquals(1, site.encryption.notSealedWith(next));
        site.encryption.reseal();
        assertEquals(0, site.encryption.notSealedWith(next));
    }
}
