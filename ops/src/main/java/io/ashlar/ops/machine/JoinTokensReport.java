package io.ashlar.ops.machine;

import io.ashlar.common.config.Machine;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.JoinTokenRow;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import io.ashlar.ops.report.Times;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The join tokens, in order of expiry, without their secrets. */
public record JoinTokensReport(List<Entry> tokens) implements Report {

    /**
     * One token.
     *
     * @param state unused, used or expired
     */
    public record Entry(
            String id,
            String role,
            List<String> volumes,
            String expiresAt,
            String state,
            Optional<String> usedBy) {}

    /** A new token. The text is the command for the new machine. */
    public record Created(String id, String role, String expiresAt, String token)
            implements Report {
        @Override
        public String text() {
            return "ashlar join " + token;
        }

        /** Omits the secret. */
        @Override
        public String toString() {
            return "join token " + id;
        }
    }

    public static JoinTokensReport of(Answer.Machines answer) {
        return new JoinTokensReport(
                answer.tokens().stream()
                        .sorted(Comparator.comparingLong(JoinTokenRow::expiresAtMillis))
                        .map(row -> entry(row, answer.nowMillis()))
                        .toList());
    }

    private static Entry entry(JoinTokenRow row, long nowMillis) {
        String unused = row.expired(nowMillis) ? "expired" : "unused";
        return new Entry(
                row.id(),
                row.role().toString(),
                row.volumes(),
                Times.utc(row.expiresAtMillis()),
                row.usedBy().isPresent() ? "used" : unused,
                row.usedBy().map(Machine::name));
    }

    @Override
    public String text() {
        TextTable table = new TextTable("ID", "ROLE", "VOLUMES", "EXPIRES", "STATE");
        tokens.forEach(one ->
                table.row(
                        one.id,
                        one.role,
                        String.join(",", one.volumes),
                        one.expiresAt,
                        one.usedBy.map(name -> "used by " + name).orElse(one.state)));
        return table.toString();
    }
}
