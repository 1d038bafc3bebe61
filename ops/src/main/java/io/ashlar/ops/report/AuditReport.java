package io.ashlar.ops.report;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.metadata.model.AuditEntry;
import io.ashlar.metadata.model.AuditRow;
import java.time.Instant;
import java.util.List;

/** Records of the audit log, oldest first. */
public record AuditReport(List<AuditRecord> records) implements Report {

    /** One record, as the command line, the API and the journal show it. */
    public record AuditRecord(
            long number,
            @TextForm(time = true) String at,
            @JsonPropertyDescription(
                            "`USER@MACHINE`, `ROLE@MACHINE`, `token:NAME`, `schedule` or `cluster`.")
                    String actor,
            @JsonPropertyDescription("The actor's IP address.") String source,
            String action,
            String subject,
            @JsonPropertyDescription("`ok`, or an error code.") String result,
            String detail,
            @JsonPropertyDescription("How many equal refusals the record stands for.") long count) {

        public static AuditRecord of(AuditRow row) {
            AuditEntry entry = row.entry();
            return new AuditRecord(
                    row.number(),
                    Instant.ofEpochMilli(row.atMillis()).toString(),
                    entry.actor(),
                    entry.source(),
                    entry.action(),
                    entry.subject(),
                    entry.result(),
                    entry.detail(),
                    entry.count());
        }
    }

    @Override
    public String text() {
        TextTable table =
                new TextTable("TIME", "ACTOR", "SOURCE", "ACTION", "SUBJECT", "RESULT", "DETAIL");
        for (AuditRecord one : records) {
            table.row(
                    Times.local(Instant.parse(one.at)),
                    one.actor,
                    one.source,
                    one.action,
                    one.subject,
                    one.result + (one.count > 1 ? " (" + one.count + " times)" : ""),
                    one.detail);
        }
        return records.isEmpty() ? "no records" : table.toString();
    }
}
