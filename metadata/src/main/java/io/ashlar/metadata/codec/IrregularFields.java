package io.ashlar.metadata.codec;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.DeviceGeneration;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SpaceDemand;
import io.ashlar.metadata.model.SparedIds;
import io.ashlar.metadata.model.StorageQuota;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.proto.Requests;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The components whose released fields deviate from the rules of {@link RecordFields}. The fields
 * of rows cannot be renamed, because exports of the tables have their names.
 */
final class IrregularFields {

    private IrregularFields() {}

    /** Returns the name of a component's field, in upper camel case. */
    static String name(RecordComponent component) {
        return switch (key(component)) {
            case "ClusterRow.balancerEnabled" -> "BalancerDisabled";
            case "ClusterSettings.repairAfter" -> "RepairAfterNanos";
            case "Heard.sessionTerm" -> "SessionTermNanos";
            case "HostKeyStatus.changes" -> "HostKeyChanges";
            case "HostKeyStatus.unreadable" -> "UnreadableHostKeys";
            case "Request.request" -> "Id";
            case "SnapshotRow.references" -> "Heirs";
            default ->
                    Reflection.capitalized(component.getName())
                            + (component.getType() == Duration.class ? "Millis" : "");
        };
    }

    /** Returns the value that is encoded by leaving the field unset, if there is one. */
    static Optional<Object> omitted(RecordComponent component, Class<?> message) {
        return switch (key(component)) {
            case "ClusterRow.settings", "Status.settings" -> Optional.of(ClusterSettings.DEFAULT);
            case "ClusterRow.spared" -> Optional.of(SparedIds.NONE);
            case "CreateVolume.blockBytes" ->
                    message == Requests.CreateVolume.class
                            ? Optional.of(VolumeRow.DEFAULT_BLOCK_BYTES)
                            : Optional.empty();
            case "DeviceRow.generation", "OfferedDevice.generation" ->
                    Optional.of(DeviceGeneration.NONE);
            case "Heartbeat.report" -> Optional.of(ServerReport.NONE);
            case "ServerLoad.demand" -> Optional.of(SpaceDemand.NONE);
            case "ServerRegistered.previousNonce" -> Optional.of(OptionalLong.empty());
            case "ServerReport.load" -> Optional.of(ServerLoad.NONE);
            case "SnapshotRow.publications" -> Optional.of(Publications.NONE);
            default -> Optional.empty();
        };
    }

    /**
     * Returns the value of a component in a message that has no field for it. Either only the
     * leader's memory has another value, or {@link CommandCodec} chooses another message for it.
     */
    static Optional<Object> unsent(RecordComponent component) {
        return switch (key(component)) {
            case "CloneSnapshot.settings", "CreateVolume.settings" -> Optional.of(Map.of());
            case "CreateToken.storage" -> Optional.of(StorageQuota.NONE);
            case "DeleteVolume.permanent",
                    "DrainServer.force",
                    "PublishVolume.only",
                    "RemoveServer.force" ->
                    Optional.of(false);
            case "OverrideInSync.accepted" ->
                    Optional.of(Command.OverrideInSync.Loss.FLUSHED_WRITES);
            case "PublishVolume.requireAuthentication",
                    "ServerLoad.clients",
                    "ServerLoad.paths",
                    "ServerLoad.sizes" ->
                    Optional.of(Optional.empty());

            default -> Optional.empty();
        };
    }

    /** Returns the conversion of a component that differs from others of its type. */
    static Optional<Conversion> conversion(RecordComponent component) {
        return switch (key(component)) {
            case "ClusterRow.balancerEnabled" ->
                    Optional.of(
                            Conversion.of(Boolean.class, Boolean.class, on -> !on, off -> !off));
            case "ClusterSettings.repairAfter" ->
                    Optional.of(
                            Conversion.of(
                                    Duration.class,
                                    Long.class,
                                    Duration::toNanos,
                                    IrregularFields::repairDelay));
            case "Heard.sessionTerm" ->
                    Optional.of(
                            Conversion.of(
                                    Duration.class,
                                    Long.class,
                                    Duration::toNanos,
                                    Duration::ofNanos));
            case "NewsRow.kind" ->
                    Optional.of(
                            Conversion.of(
                                    NewsKind.class,
                                    String.class,
                                    NewsKind::name,
                                    IrregularFields::kind));
            case "ServerRegistered.previousNonce" ->
                    Optional.of(
                            Conversion.of(
                                    OptionalLong.class,
                                    Long.class,
                                    OptionalLong::getAsLong,
                                    OptionalLong::of));
            default -> Optional.empty();
        };
    }

    private static Duration repairDelay(long nanos) {
        return nanos == 0 ? ClusterSettings.DEFAULT.repairAfter() : Duration.ofNanos(nanos);
    }

    /** A cluster event of a later version is still shown. */
    private static NewsKind kind(String name) {
        return Arrays.stream(NewsKind.values())
                .filter(kind -> kind.name().equals(name))
                .findFirst()
                .orElse(NewsKind.UNKNOWN);
    }

    private static String key(RecordComponent component) {
        return component.getDeclaringRecord().getSimpleName() + "." + component.getName();
    }
}
