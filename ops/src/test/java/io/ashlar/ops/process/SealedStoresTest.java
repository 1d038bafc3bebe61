package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.crypt.SealingKey;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.BucketSettings;
import io.ashlar.ops.backup.StoreRegistration;
import io.ashlar.ops.backup.store.BackupKey;
import io.ashlar.ops.backup.store.NamedStores;
import io.ashlar.ops.backup.store.StoreDefinition;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.testing.MemoryCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests registered stores in a cluster that has a sealing key. */
class SealedStoresTest {
    @Test
    void theTablesHaveTheSecretsOnlyInEncryptedForm(@TempDir Path directory) throws IOException {
        Path tls = Certificates.make(directory).daemons();
        Path sealing = Files.writeString(Files.createTempFile(tls, "", ""), SealingKey.generate());
        sealing = Files.move(sealing, tls.resolve(SealingKey.FILE));
        MemoryCluster cluster = MemoryCluster.withTwoVolumes();
        ClusterAccess access = ClusterAccess.over(cluster, () -> Optional.of(TlsFiles.in(tls)));
        NamedStores stores = new NamedStores(access);
        StoreRegistration registration = new StoreRegistration(access, Assertions::fail);
        StoreDefinition store =
                new StoreDefinition(
                        "main",
                        Files.createDirectory(directory.resolve("store")).toString(),
                        BackupKey.generate(),
                        BucketSettings.NONE);
        Path kit = directory.resolve("kit");

        registration.register(store, kit, true, false, false);
        Files.delete(kit);
        assertEquals(store, stores.definition("main"));
        assertFalse(stores.row("main").sealed().contains(store.key()));
        assertEquals("", stores.list().getFirst().sealed());

        // As after an import of the tables into a cluster with another sealing key.
        Files.writeString(sealing, SealingKey.generate());
        assertThrows(StorageException.class, () -> stores.definition("main"));
        registration.register(store, kit, false, false, false);
        assertEquals(store, stores.definition("main"));
    }
}
