package io.ashlar.ops.machine;

import io.ashlar.common.config.ByteSize;
import io.ashlar.ops.report.Report;

/** A device's capacity in bytes, after {@code device grow}. */
public record DeviceCapacityReport(String device, long capacity) implements Report {
    @Override
    public String text() {
        return "device %s has a capacity of %s".formatted(device, new ByteSize(capacity));
    }
}
