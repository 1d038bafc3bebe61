package io.ashlar.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.api.Internal;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The public Java API does not grow by accident: whatever is public is either in {@code
 * frozen-api.txt} or marked {@link Internal}.
 */
public class FrozenApiTest {

    private static final String SAMPLE = Sample.class.getName();
    private static final String PAIR = Pair.class.getName();

    /** A frozen interface with one internal method. */
    public interface Sample {
        int first();

        @Internal
        default int second() {
            return 2;
        }
    }

    /** A frozen record. */
    public record Pair(int left, int right) implements Sample {
        @Override
        public int first() {
            return left;
        }
    }

    /** An internal type. */
    @Internal
    public interface Hidden {
        /** Internal, because its enclosing type is. */
        interface Nested {}
    }

    @Test
    void everythingPublicIsFrozenOrInternal() throws IOException, ClassNotFoundException {
        assertEquals("", String.join("\n", FrozenApi.read().violations(mainTypes())));
    }

    @Test
    void acceptsInternalTypesAndMembersAndMembersThatMovedToASupertype() {
        FrozenApi frozen =
                frozen(SAMPLE, "  first(): int", PAIR + "(int left, int right)", "  first(): int");

        assertEquals(
                List.of(),
                frozen.violations(
                        List.of(Sample.class, Pair.class, Hidden.class, Hidden.Nested.class)));
    }

    @Test
    void refusesANewPublicTypeOrMember() {
        assertViolation("new public type", frozen(), Sample.class);
        assertViolation(
                "new public member; mark it @Internal:  first", frozen(SAMPLE), Sample.class);
    }

    @Test
    void refusesANewComponentOfARecord() {
        assertViolation("components of a frozen record", frozen(PAIR + "(int left)"), Pair.class);
    }

    @Test
    void refusesToMakeInternalOrRemoveWhatIsFrozen() {
        assertViolation("frozen type is @Internal", frozen(Hidden.class.getName()), Hidden.class);
        assertViolation("frozen type was removed", frozen(SAMPLE), Hidden.class);
        assertViolation(
                "is @Internal:  second",
                frozen(SAMPLE, "  first(): int", "  second(): int"),
                Sample.class);
    }

    @Test
    void findsListedTypesMembersAndComponentsThatAReleaseLacks() {
        FrozenApi frozen =
                frozen("a.Later", PAIR + "(int left)", SAMPLE, "  first(): int", "  third(): int");
        assertEquals(
                List.of("a.Later", PAIR + "(int left)", SAMPLE + "  third(): int"),
                frozen.missingIn(getClass().getClassLoader()));
    }

    private static FrozenApi frozen(String... lines) {
        return new FrozenApi(List.of(lines));
    }

    private static void assertViolation(String expected, FrozenApi frozen, Class<?> type) {
        List<String> found = frozen.violations(List.of(type));
        assertTrue(found.size() == 1 && found.getFirst().contains(expected), found::toString);
    }

    /** Loads the main types of all modules, from their jars or their class directories. */
    static List<Class<?>> mainTypes() throws IOException, ClassNotFoundException {
        List<Class<?>> types = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            Path path = Path.of(entry);
            if (path.endsWith("classes")) {
                types.addAll(typesUnder(path));
            } else if (entry.matches(".*/ashlar-[^/]*\\.jar")) {
                try (FileSystem jar = FileSystems.newFileSystem(path)) {
                    types.addAll(typesUnder(jar.getPath("/")));
                }
            }
        }
        return types;
    }

    private static List<Class<?>> typesUnder(Path root) throws IOException, ClassNotFoundException {
        List<Class<?>> types = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
                String name =
                        root.relativize(file)
                                .toString()
                                .replaceFirst("\\.class$", "")
                                .replace('/', '.');
                types.add(Class.forName(name, false, FrozenApiTest.class.getClassLoader()));
            }
        }
        return types;
    }
}
