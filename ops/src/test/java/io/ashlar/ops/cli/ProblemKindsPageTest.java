package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.model.ProblemKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the manual's table "Problem kinds" with {@link ProblemKind}. */
class ProblemKindsPageTest {

    private static final Path PAGE = Path.of("docs/operate/operate.md");

    /** The kinds whose row says all that there is to say. */
    private static final Set<String> WITHOUT_SECTION =
            Set.of("certificate-expired", "device-hung", "peer-down");

    private static final Pattern SECTION = Pattern.compile("(?ms)^#+ Problem kinds$.*?(^#|\\z)");
    private static final Pattern ROW =
            Pattern.compile("(?m)^\\| `([^`]+)` \\|(?:.*?]\\((.*?)\\))?");

    @Test
    void thePageListsEveryKindWithALinkToItsSection() throws Exception {
        List<MatchResult> rows =
                SECTION.matcher(Files.readString(PAGE))
                        .results()
                        .flatMap(section -> ROW.matcher(section.group()).results())
                        .toList();
        assertEquals(
                Stream.of(ProblemKind.values()).map(ProblemKind::id).sorted().toList(),
                rows.stream().map(row -> row.group(1)).sorted().toList());
        assertEquals(
                WITHOUT_SECTION,
                rows.stream()
                        .filter(row -> row.group(2) == null)
                        .map(row -> row.group(1))
                        .collect(Collectors.toSet()));
    }
}
