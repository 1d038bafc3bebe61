package io.ashlar.ops.cluster;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.config.ByteSize;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ClassUsage;
import io.ashlar.metadata.model.PrefixUsage;
import io.ashlar.metadata.model.VolumeUsage;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The output of {@code ashlar df}. A figure that is not known is empty. */
public record SpaceReport(
        @JsonPropertyDescription("Empty for a token with a prefix.") List<ClassSpace> classes,
        @JsonPropertyDescription(
                        "The selected prefix, and the prefixes of tokens that begin with it.")
                List<PrefixSpace> prefixes,
        @JsonPropertyDescription("The largest first, including deleted volumes that are kept.")
                List<SpaceUser> volumes,
        @JsonPropertyDescription("The `cursor` of the next page. Absent on the last page.")
                Optional<String> next)
        implements Report {

    /** The online devices of one class. */
    public record ClassSpace(
            @JsonPropertyDescription("Absent for the devices without a class.")
                    Optional<String> deviceClass,
            int devices,
            @JsonPropertyDescription(
                            "The devices without a current report. Only `provisionedBytes` includes them.")
                    int devicesUnknown,
            @JsonPropertyDescription("The part of their capacity that can hold data.")
                    Optional<Long> usableBytes,
            Optional<Long> usedBytes,
            @JsonPropertyDescription("The size to which their mirrors can grow, without snapshots.")
                    long provisionedBytes,
            Optional<Long> freeBytes,
            @JsonPropertyDescription(
                            "Who has taken the space of up to three devices that are short of it. The wording may change.")
                    List<String> shortages) {

        private static ClassSpace of(ClassUsage usage) {
            return new ClassSpace(
                    Optional.of(usage.name()).filter(name -> !name.isEmpty()),
                    usage.devices(),
                    usage.devicesUnknown(),
                    usage.bytes().map(ClassUsage.Bytes::usable),
                    usage.bytes().map(ClassUsage.Bytes::used),
                    usage.provisionedBytes(),
                    usage.bytes().map(ClassUsage.Bytes::free),
                    usage.shortages());
        }
    }

    /** The volumes whose names begin with a prefix. */
    public record PrefixSpace(
            String prefix,
            long volumes,
            @JsonPropertyDescription(
                            "The volumes whose space is not known. If there are any, the figures that depend on it are absent.")
                    long volumesUnknown,
            long snapshots,
            @JsonPropertyDescription("The quota of stored bytes, if there is one.")
                    Optional<Long> usableBytes,
            @JsonPropertyDescription("What all mirrors store, including snapshots.")
                    Optional<Long> usedBytes,
            @JsonPropertyDescription("The size of the volumes, times their mirrors.")
                    long provisionedBytes,
            @JsonPropertyDescription(
                            "What they would store if every block were written again. It counts against the quota of stored bytes.")
                    Optional<Long> reservedBytes,
            @JsonPropertyDescription("The part of that quota that is not reserved.")
                    Optional<Long> freeBytes,
            @JsonPropertyDescription("The data that snapshots refer to, counted for one mirror.")
                    Optional<Long> snapshotDataBytes,
            @JsonPropertyDescription(
                            "The part of `usedBytes` in deleted volumes that can be undeleted.")
                    Optional<Long> deletedBytes) {

        private static PrefixSpace of(PrefixUsage usage) {
            Optional<Long> limit = Optional.of(usage.storedLimit()).filter(bytes -> bytes > 0);
            Optional<Long> reserved = usage.bytes().map(PrefixUsage.Bytes::reserved);
            return new PrefixSpace(
                    usage.prefix(),
                    usage.volumes(),
                    usage.volumesUnknown(),
                    usage.snapshots(),
                    limit,
                    usage.bytes().map(PrefixUsage.Bytes::used),
                    usage.provisionedBytes(),
                    reserved,
                    limit.flatMap(quota -> reserved.map(bytes -> Math.max(0, quota - bytes))),
                    usage.bytes().map(PrefixUsage.Bytes::snapshotData),
                    usage.bytes().map(PrefixUsage.Bytes::recoverable));
        }
    }

    /** One volume. */
    public record SpaceUser(
            @JsonPropertyDescription(
                            "`NAME~ID` for a deleted volume that can be undeleted, or that only clones keep.")
                    String name,
            long id,
            boolean deleted,
            long size,
            int mirrors,
            @JsonPropertyDescription(
                            "A clone's parent snapshot, which has the data that the clone has not written.")
                    Optional<String> parent,
            @JsonPropertyDescription(
                            "Its current content, counted for one mirror. Like the other figures, it is absent while it is not known.")
                    Optional<Long> dataBytes,
            @JsonPropertyDescription("What all mirrors store, including snapshots.")
                    Optional<Long> usedBytes,
            @JsonPropertyDescription("The part of `usedBytes` that only snapshots need.")
                    Optional<Long> snapshotBytes,
            @JsonPropertyDescription("What deleting it with its snapshots frees on all mirrors.")
                    Optional<Long> freesBytes,
            @JsonPropertyDescription("The part of `usedBytes` that compression saves.")
                    Optional<Long> savedBytes) {

        /** Converts the leader's figures. */
        public static SpaceUser of(VolumeUsage usage) {
            Optional<VolumeUsage.Bytes> bytes = usage.bytes();
            return new SpaceUser(
                    usage.name(),
                    usage.id().value(),
                    usage.deleted(),
                    usage.sizeBytes(),
                    usage.mirrors(),
                    Optional.of(usage.parent()).filter(name -> !name.isEmpty()),
                    bytes.map(VolumeUsage.Bytes::data),
                    bytes.map(VolumeUsage.Bytes::used),
                    bytes.map(VolumeUsage.Bytes::snapshots),
                    bytes.map(VolumeUsage.Bytes::frees),
                    bytes.map(VolumeUsage.Bytes::saved));
        }
    }

    /** One snapshot. */
    public record SnapshotSpace(
            String name,
            long id,
            @JsonPropertyDescription("Whether only clones keep it.") boolean deleted,
            @JsonPropertyDescription(
                            "Its content, counted for one mirror. It may share that with the volume and other snapshots.")
                    Optional<Long> dataBytes,
            @JsonPropertyDescription("What deleting only this snapshot frees on all mirrors.")
                    Optional<Long> freesBytes) {

        /** Converts the leader's figures. */
        public static SnapshotSpace of(VolumeUsage.Snapshot usage) {
            return new SnapshotSpace(
                    usage.name(),
                    usage.id().value(),
                    usage.deleted(),
                    usage.bytes().map(VolumeUsage.SnapshotBytes::data),
                    usage.bytes().map(VolumeUsage.SnapshotBytes::frees));
        }
    }

    /** Asks the leader for the totals and a page of the largest volumes. */
    public static SpaceReport ask(MetadataClient metadata, Query.ShowUsage query) {
        Answer.SpaceUsage answer = metadata.ask(query, Answer.SpaceUsage.class);
        return new SpaceReport(
                answer.classes().stream().map(ClassSpace::of).toList(),
                answer.prefixes().stream().map(PrefixSpace::of).toList(),
                answer.volumes().stream().map(SpaceUser::of).toList(),
                Optional.of(answer.next()).filter(cursor -> !cursor.isEmpty()));
    }

    public static String size(Optional<Long> bytes) {
        return bytes.map(known -> new ByteSize(known).toString()).orElse("unknown");
    }

    @Override
    public String text() {
        return classTable()
                + classes.stream()
                        .flatMap(row -> row.shortages.stream())
                        .map(line -> "\n" + line)
                        .collect(Collectors.joining())
                + "\n\n"
                + prefixTable()
                + "\n\n"
                + volumeTable()
                + compression(volumes)
                + deleted()
                + next.map(cursor -> "\n\nmore volumes follow: add --after " + cursor).orElse("");
    }

    /** The first prefix includes all others. */
    private String deleted() {
        return prefixes.stream()
                .findFirst()
                .flatMap(PrefixSpace::deletedBytes)
                .filter(bytes -> bytes > 0)
                .map(bytes ->
                        "\n\ndeleted volumes hold %s until they expire or are purged: see 'ashlar volume list --deleted'"
                                .formatted(new ByteSize(bytes)))
                .orElse("");
    }

    private static String count(long all, long unknown) {
        return all + (unknown == 0 ? "" : " (%d unknown)".formatted(unknown));
    }

    private TextTable classTable() {
        TextTable table =
                new TextTable("CLASS", "DEVICES", "USABLE", "USED", "PROVISIONED", "FREE");
        for (ClassSpace row : classes) {
            table.row(
                    row.deviceClass.orElse(""),
                    count(row.devices, row.devicesUnknown),
                    size(row.usableBytes),
                    size(row.usedBytes),
                    new ByteSize(row.provisionedBytes),
                    size(row.freeBytes));
        }
        return table;
    }

    private TextTable prefixTable() {
        TextTable table =
                new TextTable(
                        "PREFIX",
                        "VOLUMES",
                        "SNAPSHOTS",
                        "USABLE",
                        "USED",
                        "PROVISIONED",
                        "RESERVED",
                        "FREE",
                        "SNAPSHOT DATA");
        for (PrefixSpace row : prefixes) {
            boolean limited = row.usableBytes.isPresent();
            table.row(
                    row.prefix + "*",
                    count(row.volumes, row.volumesUnknown),
                    row.snapshots,
                    limited ? size(row.usableBytes) : "",
                    size(row.usedBytes),
                    new ByteSize(row.provisionedBytes),
                    size(row.reservedBytes),
                    limited ? size(row.freeBytes) : "",
                    size(row.snapshotDataBytes));
        }
        return table;
    }

    private TextTable volumeTable() {
        TextTable table =
                new TextTable(
                        "VOLUME",
                        "SIZE",
                        "MIRRORS",
                        "DATA",
                        "USED",
                        "BY SNAPSHOTS",
                        "FREES",
                        "PARENT");
        for (SpaceUser row : volumes) {
            table.row(
                    row.name + (row.deleted ? " (deleted)" : ""),
                    new ByteSize(row.size),
                    row.mirrors,
                    size(row.dataBytes),
                    size(row.usedBytes),
                    size(row.snapshotBytes),
                    size(row.freesBytes),
                    row.parent.orElse(""));
        }
        return table;
    }

    /** Returns a paragraph on those volumes that have compressed blocks, if any has. */
    static String compression(List<SpaceUser> volumes) {
        List<SpaceUser> compressed =
                volumes.stream().filter(row -> row.savedBytes.orElse(0L) > 0).toList();
        TextTable table = new TextTable("COMPRESSED", "USED", "ON DEVICES", "SAVED", "RATIO");
        for (SpaceUser row : compressed) {
            long used = row.usedBytes.orElseThrow();
            long stored = used - row.savedBytes.orElseThrow();
            table.row(
                    row.name,
                    new ByteSize(used),
                    new ByteSize(stored),
                    size(row.savedBytes),
                    stored == 0 ? "" : String.format(Locale.ROOT, "%.2f", (double) used / stored));
        }
        return compressed.isEmpty() ? "" : "\n\n" + table;
    }
}
