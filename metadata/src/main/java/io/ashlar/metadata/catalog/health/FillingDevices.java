package io.ashlar.metadata.catalog.health;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.id.DeviceId;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.Advice;
import io.ashlar.metadata.model.DeviceGrowth;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Remedy.Action;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerReport.DeviceSpace;
import io.ashlar.metadata.model.SpaceLimits;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * Describes the devices that are low on space, or full within a week at the rates that their
 * servers report. The level needs no history, so it also warns of a sudden fill.
 */
final class FillingDevices {

    private static final int NOTICE_DAYS = 7;

    /** A device with less free space is full already. */
    private static final long FULL_BYTES = 1L << 20;

    /** The most devices whose largest users are named. Finding them reads all their mirrors. */
    private static final int MAX_WITH_USERS = 3;

    private FillingDevices() {}

    /** {@code users} names what takes the space of a device. */
    static List<Problem> find(
            TablesView tables, LeaderView leader, Function<DeviceId, String> users) {
        List<Problem> problems = new ArrayList<>();
        for (ServerReport report : leader.reports().values()) {
            for (DeviceSpace space : report.devices()) {
                DeviceGrowth growth =
                        report.load().growth().stream()
                                .filter(each -> each.device().equals(space.device()))
                                .findAny()
                                .orElse(new DeviceGrowth(space.device(), 0));
                long wanted =
                        Math.max(
                                new SpaceLimits(space.usableBytes()).lowBytes(),
                                NOTICE_DAYS * growth.bytesPerDay());
                if (space.freeBytes() < FULL_BYTES || space.freeBytes() >= wanted) {
                    continue;
                }
                Advice remedy =
                        report.load().demand().fileSystemFull().contains(space.device())
                                ? Advice.of(
                                        "remove other files from its file system, or enlarge that")
                                : remedy(
                                        space,
                                        wanted,
                                        problems.size() < MAX_WITH_USERS
                                                ? "; " + users.apply(space.device())
                                                : "");
                tables.devices()
                        .get(space.device())
                        .filter(DeviceRow::online)
                        .ifPresent(device ->
                                problems.add(problem(device, state(space, growth), remedy)));
            }
        }
        problems.sort(Comparator.comparing(Problem::subject));
        return problems;
    }

    private static Problem problem(DeviceRow device, String state, Advice remedy) {
        return ProblemKind.DEVICE_FILLING.of(
                device.server() + ":" + device.path(),
                Advice.of(
                        "device %s of server '%s' %s: %s",
                        device.path(), device.server(), state, remedy));
    }

    private static String state(DeviceSpace space, DeviceGrowth growth) {
        ByteSize free = new ByteSize(space.freeBytes());
        double days = growth.daysUntilFull(space.freeBytes());
        if (days >= NOTICE_DAYS) {
            return "has only %s free of %s usable"
                    .formatted(free, new ByteSize(space.usableBytes()));
        }
        return "is full in %s at its recent rate (%s free, %s more each day)"
                .formatted(
                        days < 0.1
                                ? String.format(Locale.ROOT, "%.0f min", Math.ceil(days * 24 * 60))
                                : String.format(Locale.ROOT, "%.1f days", days),
                        free,
                        new ByteSize(growth.bytesPerDay()));
    }

    private static Advice remedy(DeviceSpace space, long wanted, String users) {
        return Advice.of(
                "add a device, so that the balancer moves mirrors there, or free %s by trimming or purging volumes or deleting snapshots, which %s lists%s",
                wanted > space.usableBytes()
                        ? "space"
                        : "at least " + new ByteSize(wanted - space.freeBytes()),
                Action.SHOW_SPACE.on(),
                users);
    }
}
