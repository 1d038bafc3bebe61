package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.ABLE;
import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.assertRefused;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.register;
import static io.ashlar.metadata.catalog.Cluster.server;
import static io.ashlar.metadata.catalog.Cluster.view;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.DeviceId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DeviceClass.Source;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests device classes. Servers 1 and 2 have an "nvme" device, and servers 3 to 5 an "hdd". */
class DeviceClassTest extends CatalogFixture {

    @BeforeEach
    void classify() {
        registerServers(5);
        for (int n = 1; n <= 5; n++) {
            heartbeat(n, ABLE);
            assertEquals(new Answer.Done(), set(n, n <= 2 ? "nvme" : "hdd", Source.DETECTION));
        }
    }

    private Answer set(int n, String name, Source source) {
        return catalog.submit(
                new Command.SetDeviceClass(server(n), device(n), new DeviceClass(name), source));
    }

    private String classOf(int n) {
        return tables.devices().get(device(n)).orElseThrow().deviceClass().orElseThrow().name();
    }

    private static VolumePolicy policy(int mirrors, String name) {
        return new VolumePolicy(mirrors, 1).withDeviceClass(Optional.of(new DeviceClass(name)));
    }

    private Answer create(long size, VolumePolicy policy) {
        return catalog.submit(createVolume("db", size, policy));
    }

    private Set<DeviceId> devicesInUse() {
        return tables.locations().rows().stream().map(LocationRow::device).collect(toSet());
    }

    @Test
    void creationAndGrowthUseOnlyTheClass() {
        VolumeRow row = view(create(64 * GIB, policy(2, "NVMe"))).volume();
        assertEquals(
                256 * GIB, volumeAfter(new Command.GrowVolume(row.id(), 256 * GIB)).sizeBytes());
        assertEquals(Set.of(device(1), device(2)), devicesInUse());
    }

    @Test
    void aClassWithTooFewDevicesIsRefused() {
        assertRefused(
                ErrorCode.UNPLACEABLE,
                "existing classes: hdd, nvme",
                create(GIB, policy(1, "tape")));
        assertRefused(ErrorCode.UNPLACEABLE, "of class 'nvme'", create(GIB, policy(3, "nvme")));
        assertEquals(List.of(), tables.volumes().rows());
    }

    @Test
    void aVolumeCannotChangeToAClassThatCannotHoldIt() {
        VolumeRow row = view(create(1200 * GIB, policy(2, "hdd"))).volume();
        refused(
                ErrorCode.UNPLACEABLE,
                "no device has that class",
                new Command.ConfigureVolume(row.id(), row.policy(), policy(2, "tape")));
        refused(
                ErrorCode.NO_SPACE,
                "of class 'nvme'",
                new Command.ConfigureVolume(row.id(), row.policy(), policy(2, "nvme")));
        assertEquals(List.of(row), tables.volumes().rows());
    }

    @Test
    void aDeviceKeepsItsClassWhileItsMirrorsHaveNowhereToGo() {
        create(GIB, policy(2, "nvme"));
        assertRefused(ErrorCode.UNPLACEABLE, "volume 'db'", set(1, "hdd", Source.OPERATOR));
        assertEquals("nvme", classOf(1));
        set(3, "nvme", Source.OPERATOR);
        assertEquals(new Answer.Done(), set(1, "hdd", Source.OPERATOR));
        assertEquals("hdd", classOf(1));
    }

    @Test
    void theLatestExplicitChangeWinsAcrossRestarts() {
        set(1, "fast", Source.CONFIGURATION);
        assertEquals("fast", classOf(1));
        set(1, "gold", Source.OPERATOR);
        expire(1);
        assertInstanceOf(Answer.Registered.class, catalog.submit(register(1, 2)));
        set(1, "fast", Source.CONFIGURATION);
        set(1, "nvme", Source.DETECTION);
        assertEquals("gold", classOf(1));
        set(1, "slow", Source.CONFIGURATION);
        assertEquals("slow", classOf(1));
    }
}
