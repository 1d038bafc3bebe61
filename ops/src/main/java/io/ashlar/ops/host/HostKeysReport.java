package io.ashlar.ops.host;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.metadata.model.HostKeyRow;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.List;

/** The output of {@code ashlar host-key list}. It has no secrets. */
public record HostKeysReport(List<KeyedHost> hosts) implements Report {

    /** An NVMe host that has a key. */
    public record KeyedHost(
            String host,
            @JsonPropertyDescription("Only volumes under it can be published to the host.")
                    String prefix,
            @JsonPropertyDescription(
                            "`required`; or, until the confirmation, `optional` or `rotating`.")
                    String state) {

        public static KeyedHost of(HostKeyRow row) {
            return new KeyedHost(row.host(), row.prefix(), stateOf(row));
        }
    }

    static String stateOf(HostKeyRow row) {
        if (!row.required()) {
            return "optional";
        }
        return row.confirmed() ? "required" : "rotating";
    }

    public static HostKeysReport of(List<HostKeyRow> rows) {
        return new HostKeysReport(rows.stream().map(KeyedHost::of).toList());
    }

    @Override
    public String text() {
        TextTable table = new TextTable("HOST", "STATE", "PREFIX");
        hosts.forEach(row -> table.row(row.host, row.state, row.prefix));
        return table.toString();
    }
}
