package io.ashlar.dataplane.server.device;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.server.ScriptedClient;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.DeviceClass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a server detects and reports the classes of its devices. */
class DeviceClassReportsTest {

    /** A group that refuses commands until it has been upgraded. */
    private static final class Group {
        final List<Command> accepted = new ArrayList<>();
        boolean upgraded;

        Answer submit(Command command) {
            if (!upgraded) {
                return new Answer.Rejected(ErrorCode.WRONG_VERSION, "a peer is older");
            }
            accepted.add(command);
            return new Answer.Done();
        }
    }

    @Test
    void aClassIsReportedAgainUntilTheGroupCanStoreIt() {
        Group group = new Group();
        ServerId server = new ServerId("a");
        DeviceId device = new DeviceId(new UUID(1, 1));
        DeviceClass fast = new DeviceClass("fast");
        DeviceClassReports reports =
                new DeviceClassReports(
                        ScriptedClient.NONE.answer(Command.class, group::submit), server);
        reports.add(
                device, new DeviceConfig(Path.of("/"), () -> new ByteSize(1), Optional.of(fast)));
        reports.retry();
        assertTrue(reports.anyPending());
        group.upgraded = true;
        reports.retry();
        assertFalse(reports.anyPending());
        assertEquals(
                List.of(
                        new Command.SetDeviceClass(
                                server, device, fast, DeviceClass.Source.CONFIGURATION)),
                group.accepted);
    }

    private static Path disk(Path sysfs, String name, int rotational, Path... members)
            throws IOException {
        Path disk = sysfs.resolve(name);
        Files.writeString(
                Files.createDirectories(disk.resolve("queue")).resolve("rotational"),
                rotational + "\n");
        Path slaves = Files.createDirectory(disk.resolve("slaves"));
        for (Path member : members) {
            Files.createSymbolicLink(slaves.resolve(member.getFileName()), member);
        }
        return disk;
    }

    private static String detected(Path entry) throws IOException {
        return DiskType.ofBlockDevice(entry).map(DeviceClass::name).orElse("none");
    }

    @Test
    void theDefaultClassFollowsTheTypeOfTheDisk(@TempDir Path sysfs) throws IOException {
        Path nvme = disk(sysfs, "nvme0n1", 0);
        Path hdd = disk(sysfs, "sda", 1);
        Path partition = Files.createDirectory(hdd.resolve("sda1"));
        Files.createFile(partition.resolve("partition"));
        assertEquals("nvme", detected(nvme));
        assertEquals("hdd", detected(partition));
        assertEquals("ssd", detected(disk(sysfs, "sdb", 0)));
        assertEquals("none", detected(disk(sysfs, "vda", 1)));
        assertEquals("hdd", detected(disk(sysfs, "md0", 1, partition, disk(sysfs, "sdc", 1))));
        assertEquals("none", detected(disk(sysfs, "dm-0", 1, partition, nvme)));
    }
}
