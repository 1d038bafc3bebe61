package io.ashlar.ops.attach;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeviceSettingsTest {
    @ParameterizedTest
    @CsvSource({
        "db, db, true",
        "db:3, db, true",
        "db:3, db:3, true",
        "db:3, db:4, false",
        "db2:3, db, false",
        "dab, d.b, false"
    })
    void anIdentityNamesTheExportOfItsVolume(String export, String volume, boolean matches) {
        String identity = DeviceSettings.identity(export, Optional.of(12L), export.contains(":"));

        assertEquals(
                Optional.of(export).filter(_ -> matches),
                DeviceSettings.exportIn(identity, volume));
    }
}
