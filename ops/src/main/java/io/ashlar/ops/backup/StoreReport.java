package io.ashlar.ops.backup;

import io.ashlar.common.objects.BucketSettings;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.metadata.model.VerificationRow;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.Optional;

/**
 * The settings of a registered backup store, without its secrets.
 *
 * @param secretsFile the kit from which processes read the secrets, if these are not in the tables
 * @param protection how a bucket protects the backups, if the command has asked it
 * @param savedKit the recovery kit that the command has written
 */
public record StoreReport(
        String name,
        String location,
        Optional<String> keyId,
        Optional<String> endpoint,
        Optional<String> region,
        boolean ownCa,
        Optional<String> accessKeyId,
        Optional<String> secretsFile,
        Optional<String> protection,
        Optional<String> savedKit,
        boolean kitConfirmed,
        VerificationReport verification)
        implements Report {

    public static StoreReport of(
            StoreRow row,
            BucketSettings bucket,
            Optional<String> protection,
            Optional<String> savedKit,
            VerificationRow verification) {
        return new StoreReport(
                row.name(),
                row.location(),
                nonEmpty(row.keyId()),
                nonEmpty(bucket.endpoint()),
                nonEmpty(bucket.region()),
                !bucket.ca().isEmpty(),
                nonEmpty(bucket.accessKey()),
                nonEmpty(row.kitFile()),
                protection,
                savedKit,
                row.kitConfirmed(),
                VerificationReport.of(verification));
    }

    private static Optional<String> nonEmpty(String text) {
        return Optional.of(text).filter(_ -> !text.isEmpty());
    }

    @Override
    public String text() {
        TextTable table = new TextTable("store", name);
        table.row("location", location);
        endpoint.ifPresent(url -> table.row("endpoint", url + (ownCa ? ", with its own CA" : "")));
        region.ifPresent(text -> table.row("region", text));
        accessKeyId.ifPresent(id -> table.row("access key id", id));
        table.row("key id", keyId.orElse("none: backups are not encrypted"));
        table.row(
                "secrets",
                secretsFile.map(file -> "in " + file).orElse("encrypted in the cluster"));
        protection.ifPresent(text -> table.row("protection", text));
        table.row("last verified", verification.lastVerified().orElse("never"));
        verification.addTo(table);
        return table
                + savedKit.map(file ->
                                "\n\nThe recovery kit is "
                                        + file
                                        + ".\nCopy it to a safe place outside the cluster: you need it if the cluster is lost.\nThen run 'ashlar store confirm "
                                        + name
                                        + "'.")
                        .orElse("");
    }
}
