package io.ashlar.ops.machine;

import io.ashlar.ops.report.Report;
import java.util.List;

/**
 * The result of {@code ashlar config check}.
 *
 * @param file the file that was checked
 * @param command the command whose options it contains
 * @param mistakes the errors, each with its line number
 */
public record ConfigReport(String file, String command, List<String> mistakes) implements Report {

    @Override
    public String text() {
        return mistakes.isEmpty()
                ? file + " is right for 'ashlar " + command + "'"
                : String.join("\n", mistakes);
    }
}
