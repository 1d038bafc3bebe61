package io.ashlar.ops.volume;

import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.EncryptionRow;
import io.ashlar.metadata.model.VolumeReference;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import io.ashlar.ops.report.Times;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The output of {@code ashlar encryption show}. It has no secrets.
 *
 * @param kit the state of the recovery kit
 * @param unencrypted the volumes that are not encrypted, including the deleted ones that keep data
 */
public record EncryptionReport(boolean on, String kit, List<Key> keys, List<String> unencrypted)
        implements Report {

    /**
     * One of the cluster's master keys.
     *
     * @param created empty if it was imported
     * @param volumes the number of volumes whose keys it wraps
     */
    public record Key(String name, boolean current, Optional<Instant> created, long volumes) {}

    public static EncryptionReport of(MetadataClient metadata) {
        EncryptionRow row = ClusterEncryption.state(metadata);
        List<VolumeRow> volumes = KeyRewrap.withData(metadata);
        return new EncryptionReport(
                row.required(),
                row.kit().name().toLowerCase(Locale.ROOT),
                row.keys().stream()
                        .map(key ->
                                new Key(
                                        key.id().name(),
                                        row.current().equals(Optional.of(key.id())),
                                        Optional.of(key.createdMillis())
                                                .filter(millis -> millis != 0)
                                                .map(Instant::ofEpochMilli),
                                        volumes.stream()
                                                .flatMap(volume -> volume.policy().key().stream())
                                                .filter(wrapped ->
                                                        wrapped.master().sameKey(key.id()))
                                                .count()))
                        .toList(),
                volumes.stream()
                        .filter(volume -> volume.policy().key().isEmpty())
                        .map(volume -> VolumeReference.of(volume, /* hasName= */ true))
                        .sorted()
                        .toList());
    }

    @Override
    public String text() {
        StringBuilder text =
                new StringBuilder("encryption of new volumes is " + (on ? "on" : "off"));
        if (!keys.isEmpty()) {
            TextTable table = new TextTable("MASTER KEY", "CURRENT", "CREATED", "VOLUMES");
            keys.forEach(key ->
                    table.row(
                            key.name,
                            key.current ? "yes" : "no",
                            key.created.map(Times::local).orElse("imported"),
                            key.volumes));
            text.append(", and the recovery kit is ").append(kit).append("\n\n").append(table);
        }
        if (on && !unencrypted.isEmpty()) {
            text.append(
                            "\n\nThese volumes are not encrypted. To encrypt one, clone it, and use the clone instead (install/encryption.md):\n")
                    .append(String.join("\n", unencrypted));
        }
        return text.toString();
    }
}
