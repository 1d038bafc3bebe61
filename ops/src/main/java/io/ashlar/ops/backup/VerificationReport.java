package io.ashlar.ops.backup;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.config.Period;
import io.ashlar.metadata.model.VerificationRow;
import io.ashlar.ops.report.Count;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import io.ashlar.ops.report.Times;
import java.util.List;
import java.util.Optional;

/**
 * The periodic verification of a store.
 *
 * @param every a period, or {@code off}
 * @param bytesPerSecond 0 for the rate that the period requires
 * @param lastVerified the time since which all backups that existed then have been read
 * @param percent the progress of a pass that has not ended
 * @param failure why the last attempt has failed
 */
public record VerificationReport(
        String every,
        long bytesPerSecond,
        Optional<String> lastVerified,
        Optional<Integer> percent,
        Optional<String> failure,
        List<String> damagedVolumes)
        implements Report {

    public static VerificationReport of(VerificationRow row) {
        return new VerificationReport(
                row.settings().period().map(Period::toString).orElse("off"),
                row.settings().bytesPerSecond(),
                Optional.of(row.verifiedMillis()).filter(millis -> millis > 0).map(Times::utc),
                row.pass()
                        .map(pass -> 100 * pass.readBytes() / Math.max(1, pass.totalBytes()))
                        .map(percent -> Math.clamp(percent, 0, 99)),
                Optional.of(row.claim().failure()).filter(text -> !text.isEmpty()),
                row.damage().stream().map(VerificationRow.Damage::volume).toList());
    }

    /** Returns the time of the last verification, and what qualifies it. */
    String summary() {
        return lastVerified.orElse("never")
                + (every.equals("off") ? " (off)" : "")
                + (failure.isPresent() ? " (failing)" : "")
                + (damagedVolumes.isEmpty() ? "" : " (damaged)");
    }

    void addTo(TextTable table) {
        table.row("verify every", every);
        if (bytesPerSecond > 0) {
            table.row("verify at", new ByteSize(bytesPerSecond) + "/s");
        }
        percent.ifPresent(done -> table.row("verifying", done + "% done"));
        failure.ifPresent(reason -> table.row("verification fails", reason));
        if (!damagedVolumes.isEmpty()) {
            table.row("damaged backups of", Count.list(damagedVolumes));
        }
    }

    @Override
    public String text() {
        TextTable table = new TextTable("last verified", lastVerified.orElse("never"));
        addTo(table);
        return table.toString();
    }
}
