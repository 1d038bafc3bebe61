package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.common.api.Internal;
import io.ashlar.ops.FrozenApi;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiHasAccessModifier;
import japicmp.model.JApiHasAnnotations;
import japicmp.model.JApiParameter;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javassist.CtClass;
import javassist.Modifier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A program that was compiled against a release still compiles and links: japicmp compares the
 * public types of the latest release, built from git, with today's.
 */
@Tag("long")
class JavaApiIT {

    private static final Path CURRENT = Path.of("").toAbsolutePath();

    /** Only generated classes implement the interfaces that protoc generates. */
    private static final Pattern NEW_PROTOBUF_FIELD =
            Pattern.compile(".*\\.proto\\..*OrBuilder\\..*: METHOD_ADDED_TO_INTERFACE");

    /** A build's own jars and its libraries. */
    private record Build(List<JApiCmpArchive> jars, List<String> classPath) {
        static Build of(Path ops) throws IOException {
            List<String> classPath =
                    new ArrayList<>(
                            List.of(
                                    Files.readString(ops.resolve("target/class-path"))
                                            .strip()
                                            .split(File.pathSeparator)));
            classPath.add(ops.resolve("target/ashlar-ops.jar").toString());
            List<JApiCmpArchive> jars =
                    classPath.stream()
                            .map(File::new)
                            .filter(jar -> jar.getName().startsWith("ashlar-"))
                            .map(jar -> new JApiCmpArchive(jar, "n.a."))
                            .toList();
            return new Build(jars, classPath);
        }
    }

    @Test
    void everyPublicTypeAndMemberOfTheLatestReleaseIsStillThere() throws IOException {
        assertEquals("", String.join("\n", breaks(ReleasedBuild.LATEST.ops(), CURRENT)));
    }

    @Test
    void theFrozenListDoesNotExceedTheLatestRelease() throws IOException {
        List<URL> jars = new ArrayList<>();
        for (String jar : Build.of(ReleasedBuild.LATEST.ops()).classPath) {
            jars.add(Path.of(jar).toUri().toURL());
        }
        try (URLClassLoader release =
                new URLClassLoader(
                        jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            assertEquals(
                    List.of(),
                    FrozenApi.read().missingIn(release),
                    "not released: remove these from frozen-api.txt, and mark them @Internal");
        }
    }

    /** With the builds swapped, every type added since the release counts as removed. */
    @Test
    void theComparisonFindsARemovedType() throws IOException {
        assertFalse(breaks(CURRENT, ReleasedBuild.LATEST.ops()).isEmpty());
    }

    private static List<String> breaks(Path oldOps, Path newOps) throws IOException {
        Build before = Build.of(oldOps);
        Build after = Build.of(newOps);
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
        options.setOldClassPath(before.classPath);
        options.setNewClassPath(after.classPath);
        return new JarArchiveComparator(options)
                .compare(before.jars, after.jars).stream()
                        .filter(type -> type.getOldClass().filter(JavaApiIT::isApi).isPresent())
                        .flatMap(JavaApiIT::breaks)
                        .filter(line -> !NEW_PROTOBUF_FIELD.matcher(line).matches())
                        .toList();
    }

    /**
     * Returns whether a type and all its enclosing types are public, and neither they nor their
     * package are {@link Internal}.
     */
    private static boolean isApi(CtClass type) {
        CtClass info = type.getClassPool().getOrNull(type.getPackageName() + ".package-info");
        int nested = type.getName().lastIndexOf('$');
        return type.getName().startsWith("io.ashlar.")
                && Modifier.isPublic(type.getModifiers())
                && !type.hasAnnotation(Internal.class)
                && (info == null || !info.hasAnnotation(Internal.class))
                && (nested < 0
                        || isApi(
                                type.getClassPool()
                                        .getOrNull(type.getName().substring(0, nested))));
    }

    /** New members count too: a new abstract method breaks the classes that implement its type. */
    private static <T extends JApiHasAccessModifier & JApiHasAnnotations> boolean isApi(T member) {
        return !wasInternal(member)
                && member.getAccessModifier()
                        .getOldModifier()
                        .map(access ->
                                access == AccessModifier.PUBLIC
                                        || access == AccessModifier.PROTECTED)
                        .orElse(true);
    }

    private static boolean wasInternal(JApiHasAnnotations member) {
        return member.getAnnotations().stream()
                .filter(annotation -> annotation.getOldAnnotation().isPresent())
                .anyMatch(annotation ->
                        annotation.getFullyQualifiedName().equals(Internal.class.getName()));
    }

    private static Stream<String> breaks(JApiClass type) {
        String name = type.getFullyQualifiedName();
        return Stream.of(
                        breaks(name, type),
                        breaks(name + " superclass", type.getSuperclass()),
                        type.getInterfaces().stream()
                                .flatMap(face ->
                                        breaks(
                                                name
                                                        + " implements "
                                                        + face.getFullyQualifiedName(),
                                                face)),
                        type.getFields().stream()
                                .filter(JavaApiIT::isApi)
                                .flatMap(field -> breaks(name + "." + field.getName(), field)),
                        Stream.concat(type.getConstructors().stream(), type.getMethods().stream())
                                .filter(JavaApiIT::isApi)
                                .flatMap(member -> breaks(name + "." + signature(member), member)))
                .flatMap(lines -> lines);
    }

    private static String signature(JApiBehavior member) {
        return member.getParameters().stream()
                .map(JApiParameter::getType)
                .collect(Collectors.joining(", ", member.getName() + "(", ")"));
    }

    private static Stream<String> breaks(String name, JApiCompatibility element) {
        return element.getCompatibilityChanges().stream()
                .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
                .map(change -> name + ": " + change.getType());
    }
}
