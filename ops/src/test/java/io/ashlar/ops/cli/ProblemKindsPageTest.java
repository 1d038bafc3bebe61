package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import java.lang.reflect.Field;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Compares the manual's table "Problem kinds" with {@link ProblemKind}. */
class ProblemKindsPageTest {

    private static final URI PAGE = URI.create("operate/operate.md");
    private static final Pattern SECTION = Pattern.compile("(?ms)^#+ Problem kinds$.*?(^#|\\z)");
    private static final Pattern ROW =
            Pattern.compile("(?m)^\\| `([^`]+)` \\|(?:.*?]\\((.*?)\\))?");

    @Test
    void thePageListsEveryKindWithALinkToItsSection() throws Exception {
        Map<String, String> declared = new TreeMap<>();
        for (ProblemKind kind : ProblemKind.values()) {
            declared.put(kind.id(), kind.manual());
        }
        Map<String, String> listed = new TreeMap<>();
        SECTION.matcher(Files.readString(Path.of("docs", PAGE.getPath())))
                .results()
                .flatMap(section -> ROW.matcher(section.group()).results())
                .forEach(row -> {
                    String link = Objects.requireNonNullElse(row.group(2), "#problem-kinds");
                    listed.put(row.group(1), PAGE.resolve(link).toString());
                });
        assertEquals(declared, listed);
    }

    @Test
    void everyReleasedConstantIsAKind() throws Exception {
        for (Field constant : Problem.class.getFields()) {
            assertEquals(constant.get(null), ProblemKind.valueOf(constant.getName()).id());
        }
    }
}
