package io.ashlar.metadata.catalog.space;

import io.ashlar.common.id.DeviceId;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.SpaceRule;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SpaceLimits;
import java.util.List;

/** The space of one device, with the heartbeat report that it comes from. */
public record DeviceRoom(ServerReport.DeviceSpace space, ServerReport report) {

    /** Returns all devices that live servers report. */
    public static List<DeviceRoom> all(LeaderView leader) {
        return leader.reports().values().stream()
                .flatMap(report ->
                        report.devices().stream().map(space -> new DeviceRoom(space, report)))
                .toList();
    }

    public DeviceId id() {
        return space.device();
    }

    public long freeBytes() {
        return space.freeBytes();
    }

    public SpaceLimits limits() {
        return new SpaceLimits(space.usableBytes());
    }

    public boolean isNearlyFull() {
        return SpaceRule.nearlyFull(space);
    }

    /** Whether other files have taken space that is within the device's capacity. */
    public boolean isFileSystemFull() {
        return report.load().demand().fileSystemFull().contains(id());
    }
}
