package io.ashlar.ops.health.api;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.ops.health.Explanation;
import io.ashlar.ops.health.Finding;
import io.ashlar.ops.health.Urgency;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** What {@code ashlar explain} says about a volume, as the API shows it. */
public record Diagnosis(
        @JsonPropertyDescription(
                        "`stopped`, `unknown`, `at-risk`, `degraded`, `notice` or `healthy`.")
                String urgency,
        @JsonPropertyDescription("The problems, the most urgent first.") List<Symptom> findings,
        @JsonPropertyDescription("The effect that one more failure would have.") String outlook) {

    record Symptom(
            String urgency,
            String description,
            String cause,
            @JsonPropertyDescription("What the cluster does about it by itself.") String recovery,
            @JsonPropertyDescription("What an operator can do; empty if nothing is needed.")
                    String advice,
            @JsonPropertyDescription("When it began, if that is recorded.") Optional<String> since,
            @JsonPropertyDescription("The actions that it advises.")
                    Optional<List<Remedy>> remedies) {}

    record Remedy(
            @JsonPropertyDescription("Such as `DRAIN_SERVER`. Later versions may add more.")
                    String action,
            @JsonPropertyDescription("In the order of its command.") List<String> arguments) {}

    public static Diagnosis of(Explanation explanation) {
        return new Diagnosis(
                word(explanation.urgency()),
                explanation.findings().stream().map(Diagnosis::symptom).toList(),
                explanation.outlook());
    }

    private static Symptom symptom(Finding finding) {
        return new Symptom(
                word(finding.urgency()),
                finding.what(),
                finding.why(),
                finding.doing(),
                finding.todo(),
                finding.sinceMillis().map(millis -> Instant.ofEpochMilli(millis).toString()),
                Optional.of(
                        finding.remedies().stream()
                                .map(one -> new Remedy(one.action().name(), one.arguments()))
                                .toList()));
    }

    private static String word(Urgency urgency) {
        return urgency.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
