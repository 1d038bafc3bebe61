package io.ashlar.ops.replication;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.config.ByteSize;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.replication.RemoteSettings;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.List;
import java.util.Optional;

/** The output of {@code ashlar remote list}. */
public record RemotesReport(List<Remote> remotes) implements Report {

    /** One remote. */
    public record Remote(
            String name,
            RemoteSettings settings,
            @JsonPropertyDescription("Absent before the first contact.") Optional<String> cluster,
            Optional<String> failure) {}

    public static RemotesReport of(Answer.Remotes answer) {
        return new RemotesReport(
                answer.rows().stream()
                        .map(row ->
                                new Remote(
                                        row.name(),
                                        row.settings().withoutSecret(),
                                        Optional.of(row.cluster()).filter(id -> !id.isEmpty()),
                                        Optional.of(
                                                        row.runner() == 0
                                                                ? "no runner serves it yet"
                                                                : row.failure())
                                                .filter(text -> !text.isEmpty())))
                        .toList());
    }

    @Override
    public String text() {
        TextTable table = new TextTable("REMOTE", "URLS", "BANDWIDTH", "STATE");
        remotes.forEach(row ->
                table.row(
                        row.name,
                        String.join(",", row.settings.urls()),
                        row.settings.bytesPerSecond() == 0
                                ? ""
                                : new ByteSize(row.settings.bytesPerSecond()) + "/s",
                        row.failure.orElse(row.cluster.isPresent() ? "connected" : "connecting")));
        return table.toString();
    }
}
