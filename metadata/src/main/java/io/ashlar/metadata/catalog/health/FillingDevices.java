package io.ashlar.metadata.catalog.health;

import io.ashlar.common.config.ByteSize;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.DeviceGrowth;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Remedy.Action;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Describes the devices that are full within a week, at the rates that their servers report. */
final class FillingDevices {

    private static final int NOTICE_DAYS = 7;

    /** A device with less free space is full already. */
    private static final long FULL_BYTES = 1L << 20;

    private FillingDevices() {}

    static List<Problem> find(TablesView tables, LeaderView leader) {
        List<Problem> problems = new ArrayList<>();
        for (ServerReport report : leader.reports().values()) {
            for (DeviceGrowth growth : report.load().growth()) {
                report.devices().stream()
                        .filter(space -> space.device().equals(growth.device()))
                        .map(ServerReport.DeviceSpace::freeBytes)
                        .filter(free ->
                                free >= FULL_BYTES && growth.daysUntilFull(free) < NOTICE_DAYS)
                        .forEach(free ->
                                tables.devices()
                                        .get(growth.device())
                                        .filter(device -> device.state() == DeviceState.ONLINE)
                                        .ifPresent(device ->
                                                problems.add(problem(device, growth, free))));
            }
        }
        problems.sort(Comparator.comparing(Problem::subject));
        return problems;
    }

    private static Problem problem(DeviceRow device, DeviceGrowth growth, long free) {
        return ProblemKind.DEVICE_FILLING.of(
                device.server() + ":" + device.path(),
                String.format(
                        Locale.ROOT,
                        "device %s of server '%s' is full in %.1f days at its recent rate (%s free, %s more each day): add a device, so that the balancer moves mirrors there, or free at least %s by trimming or deleting volumes or snapshots, which %s lists",
                        device.path(),
                        device.server(),
                        growth.daysUntilFull(free),
                        new ByteSize(free),
                        new ByteSize(growth.bytesPerDay()),
                        new ByteSize(NOTICE_DAYS * growth.bytesPerDay() - free),
                        Action.SHOW_SPACE.on()));
    }
}
