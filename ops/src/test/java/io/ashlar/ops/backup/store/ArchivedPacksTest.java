package io.ashlar.ops.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A lifecycle rule has archived a pack, of which a temporary copy may be readable. */
class ArchivedPacksTest {
    private final ModelBackups model = new ModelBackups();
    private String pack = "";

    @BeforeEach
    void aFirstBackup() {
        model.volume.write(0, 0, 200).write(2, 90, 11);
        model.create("monday");
        pack = model.packOf("monday", 2, 90);
    }

    private Backups archived(boolean readable) {
        return model.backups(
                new ForwardingStore(model.store) {
                    @Override
                    public List<Entry> list(String prefix) {
                        return super.list(prefix).stream()
                                .map(one ->
                                        new Entry(
                                                one.name(),
                                                one.bytes(),
                                                one.modified(),
                                                one.name().equals(pack)))
                                .toList();
                    }

                    @Override
                    public byte[] read(String name, long offset, int length) {
                        if (name.equals(pack) && !readable) {
                            throw new StorageException(ErrorCode.IO, "InvalidObjectState");
                        }
                        return super.read(name, offset, length);
                    }
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theNextBackupDoesNotBuildOnIt(boolean readable) {
        Backups backups = archived(readable);
        Backup next = model.create(backups, "tuesday");
        assertNotEquals(pack, model.packOf("tuesday", 2, 90));
        assertEquals(model.packOf("monday", 0, 0), model.packOf("tuesday", 0, 0));
        assertEquals(List.of(), backups.verify(List.of(next)).getFirst().damage());
        model.assertRestores("tuesday");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void verificationNamesItAndRecordsNoLastingDamage(boolean readable) {
        String damage = archived(readable).verify(model.list()).getFirst().damage().toString();
        assertTrue(damage.contains("archived, such as " + pack), damage);
        assertEquals(List.of(), model.store.names("/damaged/"));
    }
}
