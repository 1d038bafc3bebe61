package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.model.Problem;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Compares the table under "Problem kinds" in operate/operate.md with the constants of {@link
 * Problem}.
 */
class ProblemKindsPageTest {

    private static final Pattern SECTION = Pattern.compile("(?ms)^#+ Problem kinds$.*?^#");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `([^`]+)` \\|");

    @Test
    void thePageListsEveryKindAndNoOther() throws Exception {
        Set<String> declared = new TreeSet<>();
        for (Field constant : Problem.class.getFields()) {
            if (constant.get(null) instanceof String kind) {
                declared.add(kind);
            }
        }
        Set<String> listed = new TreeSet<>();
        SECTION.matcher(Files.readString(Path.of("docs", "operate/operate.md")))
                .results()
                .flatMap(section -> ROW.matcher(section.group()).results())
                .forEach(row -> listed.add(row.group(1)));
        assertEquals(declared, listed);
    }
}
