package io.ashlar.ops.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.dataplane.server.device.DeviceConfig;
import io.ashlar.metadata.model.DeviceClass;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeviceClassOptionTest {

    private static final List<DeviceConfig> DEVICES =
            List.of(DeviceOption.parse("/disk/1=1GiB"), DeviceOption.parse("/disk/2=1GiB"));

    private static List<String> classes(String... options) {
        return DeviceOption.withClasses(DEVICES, List.of(options)).stream()
                .map(device -> device.deviceClass().map(DeviceClass::name).orElse(""))
                .toList();
    }

    @Test
    void aDirectorysClassOverridesTheClassForAll() {
        assertEquals(List.of("", ""), classes());
        assertEquals(List.of("", "nvme"), classes("/disk/2/=NVMe"));
        assertEquals(List.of("hdd", "nvme"), classes("/disk/2=nvme", "hdd"));
    }

    @Test
    void unknownDirectoriesAndContradictionsAreRefused() {
        assertThrows(IllegalArgumentException.class, () -> classes("/disk/3=hdd"));
        assertThrows(IllegalArgumentException.class, () -> classes("hdd", "ssd"));
        assertThrows(IllegalArgumentException.class, () -> classes("/disk/1="));
    }
}
