package io.ashlar.ops.machine;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.config.ByteSize;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.PrefixUsage;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.ops.cluster.SpaceReport;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The space of a pool of volumes, in bytes of data: raw bytes divided by the number of mirrors. */
public record CapacityReport(
        int mirrors,
        long volumes,
        @JsonPropertyDescription("The sum of `usedBytes` and `freeBytes`.")
                Optional<Long> usableBytes,
        @JsonPropertyDescription(
                        "What the volumes and their snapshots store. Absent while that is unknown.")
                Optional<Long> usedBytes,
        @JsonPropertyDescription(
                        "What can still be written, shared with all other volumes and regardless of quotas. Absent while no device has reported.")
                Optional<Long> freeBytes,
        @JsonPropertyDescription("The total size of the volumes.") long provisionedBytes)
        implements Report {
    /**
     * Computes the space of the volumes with one prefix. {@code deviceClass} is empty, or "any",
     * for all devices.
     */
    public static CapacityReport ask(
            MetadataClient metadata, String prefix, int mirrors, String deviceClass) {
        VolumePolicy policy =
                VolumeSettings.NONE
                        .with(VolumeSetting.MIRRORS, mirrors)
                        .with(
                                VolumeSetting.DEVICE_CLASS,
                                deviceClass.isEmpty() ? DeviceClass.ANY : deviceClass)
                        .applyTo(VolumeSettings.DEFAULT_POLICY);
        Answer.Servers servers = metadata.serverDetails();
        Optional<Long> free =
                FreeCapacity.writableBytes(
                        servers, policy.withMirrors(copiesWritten(servers, policy)));
        Optional<PrefixUsage> usage = usage(metadata, prefix, policy);
        Optional<Long> used =
                usage.isEmpty()
                        ? Optional.of(0L)
                        : usage.flatMap(PrefixUsage::bytes).map(bytes -> bytes.used() / mirrors);
        return new CapacityReport(
                mirrors,
                usage.map(PrefixUsage::volumes).orElse(0L),
                used.flatMap(stored -> free.map(left -> stored + left)),
                used,
                free,
                usage.map(PrefixUsage::provisionedBytes).orElse(0L) / mirrors);
    }

    /**
     * A pool must not appear full because a server is down, while its volumes are still writable.
     */
    private static int copiesWritten(Answer.Servers servers, VolumePolicy policy) {
        Set<ServerId> suitable =
                servers.devices().stream()
                        .filter(policy::allowsClassOf)
                        .map(DeviceRow::server)
                        .collect(Collectors.toSet());
        long inService =
                servers.servers().stream()
                        .filter(row -> suitable.contains(row.id()) && row.inService())
                        .count();
        return suitable.size() < policy.mirrors()
                ? policy.mirrors()
                : Math.clamp(inService, 1, policy.mirrors());
    }

    private static Optional<PrefixUsage> usage(
            MetadataClient metadata, String prefix, VolumePolicy policy) {
        Answer answer =
                metadata.ask(
                        new Query.ShowUsage(
                                prefix,
                                policy.deviceClass().map(DeviceClass::name).orElse(""),
                                "",
                                0));
        return Rejections.is(answer, ErrorCode.NOT_FOUND)
                ? Optional.empty()
                : Rejections.expect(answer, Answer.SpaceUsage.class).prefixes().stream()
                        .filter(row -> row.prefix().equals(prefix))
                        .findFirst();
    }

    @Override
    public String text() {
        return new TextTable("MIRRORS", "VOLUMES", "USABLE", "USED", "FREE", "PROVISIONED")
                .row(
                        mirrors,
                        volumes,
                        SpaceReport.size(usableBytes),
                        SpaceReport.size(usedBytes),
                        SpaceReport.size(freeBytes),
                        new ByteSize(provisionedBytes))
                .toString();
    }
}
