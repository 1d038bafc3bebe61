package io.ashlar.ops.report;

import io.ashlar.metadata.model.Problem;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A warning for operators.
 *
 * @param kind an identifier for scripts, such as {@code degraded}, {@code unreachable} or {@code
 *     drain-stuck}; later versions may add kinds
 * @param subject the name of the server or volume
 * @param message the problem and its remedy, in one line
 */
public record Warning(String kind, String subject, String message) {

    public static List<Warning> of(List<Problem> problems) {
        return problems.stream().map(p -> new Warning(p.kind(), p.subject(), p.message())).toList();
    }

    /** Formats warnings as lines to append to a command's output. */
    public static String text(List<Warning> warnings) {
        return warnings.stream()
                .map(warning -> "\nwarning: " + warning.message)
                .collect(Collectors.joining());
    }
}
