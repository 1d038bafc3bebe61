package io.ashlar.ops.health;

import io.ashlar.metadata.model.ReceiverRow;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.List;
import java.util.Optional;

/** The receivers of notifications, by name. */
public record ReceiversReport(List<Receiver> receivers) implements Report {

    /**
     * One receiver.
     *
     * @param target its mail addresses, or the host of its webhook
     * @param failure the error of the last delivery, if it failed
     */
    public record Receiver(String name, String kind, String target, Optional<String> failure) {}

    public static ReceiversReport of(List<ReceiverRow> rows) {
        return new ReceiversReport(
                rows.stream()
                        .map(row ->
                                new Receiver(
                                        row.name(),
                                        row.kind(),
                                        row.target(),
                                        Optional.of(row.delivery().failure())
                                                .filter(text -> !text.isEmpty())))
                        .toList());
    }

    @Override
    public String text() {
        TextTable table = new TextTable("NAME", "KIND", "TARGET", "STATE");
        receivers.forEach(one ->
                table.row(
                        one.name,
                        one.kind,
                        one.target,
                        one.failure.map(why -> "failing: " + why).orElse("ok")));
        return table.toString();
    }
}
