package io.ashlar.ops.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.metadata.model.Problem;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A warning for operators.
 *
 * @param kind an identifier for scripts, such as {@code degraded}, {@code unreachable} or {@code
 *     drain-stuck}; later versions may add kinds
 * @param subject the name of the server or volume
 * @param message the problem and its remedy, in one line
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record Warning(
        String kind,
        String subject,
        String message,
        @JsonPropertyDescription(
                        "Why a volume lacks mirrors or data. Later versions may add kinds.")
                Optional<List<Problem.Cause>> causes,
        @JsonPropertyDescription(
                        "A time since which it has lasted, in ISO 8601 form, if one is recorded.")
                Optional<String> since) {

    public Warning(String kind, String subject, String message) {
        this(kind, subject, message, Optional.empty(), Optional.empty());
    }

    public static List<Warning> of(List<Problem> problems) {
        return problems.stream()
                .map(p ->
                        new Warning(
                                p.kind(),
                                p.subject(),
                                p.message(),
                                Optional.of(p.causes()).filter(causes -> !causes.isEmpty()),
                                p.sinceMillis().map(Times::utc)))
                .toList();
    }

    /** Returns the message, with the time since which the problem has lasted. */
    public String line() {
        return message + since.map(time -> " (since " + time + ")").orElse("");
    }

    /** Formats warnings as lines to append to a command's output. */
    public static String text(List<Warning> warnings) {
        return warnings.stream()
                .map(warning -> "\nwarning: " + warning.line())
                .collect(Collectors.joining());
    }
}
