package io.ashlar.ops;

import io.ashlar.common.api.Internal;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The list of the public types and members that later releases must keep.
 *
 * <p>A line names a type, with the components of a record in parentheses. The indented lines after
 * it are its members, except those that follow from a record's components or from a supertype.
 * Protobuf classes are listed without members, because a field cannot be marked {@link Internal}.
 */
public final class FrozenApi {

    private static final String INDENT = "  ";

    /** The lines of each type, by its binary name. */
    private final Map<String, List<String>> listed = new TreeMap<>();

    FrozenApi(List<String> lines) {
        List<String> current = new ArrayList<>();
        for (String line : lines) {
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            if (!line.startsWith(INDENT)) {
                current = new ArrayList<>();
                listed.put(line.replaceFirst("\\(.*", ""), current);
            }
            current.add(line);
        }
    }

    public static FrozenApi read() throws IOException {
        return new FrozenApi(Files.readAllLines(Path.of("src/test/resources/frozen-api.txt")));
    }

    /** Returns the listed types and members that are not public in a release's classes. */
    public List<String> missingIn(ClassLoader release) {
        List<String> missing = new ArrayList<>();
        listed.forEach((name, lines) -> {
            try {
                Class<?> type = Class.forName(name, false, release);
                if (!isApi(type) || !lines.getFirst().equals(name + components(type))) {
                    missing.add(lines.getFirst());
                }
                lines.stream()
                        .skip(1)
                        .filter(line -> !offers(type, line))
                        .forEach(line -> missing.add(name + line));
            } catch (ClassNotFoundException e) {
                missing.add(name);
            }
        });
        return missing;
    }

    /** Returns one line for each difference between the list and these types. */
    List<String> violations(List<Class<?>> types) {
        List<String> found = new ArrayList<>();
        Set<String> missing = new TreeSet<>(listed.keySet());
        for (Class<?> type : types) {
            missing.remove(type.getName());
            List<String> frozen = listed.get(type.getName());
            if (frozen == null) {
                if (isApi(type)) {
                    found.add(type.getName() + ": new public type; mark it @Internal");
                }
            } else if (isApi(type)) {
                differences(type, frozen).forEach(how -> found.add(type.getName() + ": " + how));
            } else {
                found.add(type.getName() + ": frozen type is @Internal or no longer public");
            }
        }
        missing.forEach(name -> found.add(name + ": frozen type was removed"));
        return found;
    }

    private static List<String> differences(Class<?> type, List<String> frozen) {
        List<String> current = lines(type);
        if (!current.getFirst().equals(frozen.getFirst())) {
            return List.of(
                    "components of a frozen record changed; use an internal type for new state");
        }
        List<String> found = new ArrayList<>();
        current.stream()
                .filter(line -> !frozen.contains(line))
                .forEach(line -> found.add("new public member; mark it @Internal:" + line));
        frozen.stream()
                .filter(line -> !current.contains(line) && !offers(type, line))
                .forEach(line -> found.add("frozen member was removed or is @Internal:" + line));
        return found;
    }

    /** Whether the type and those that enclose it are accessible, and not {@link Internal}. */
    static boolean isApi(Class<?> type) {
        return isAccessible(type.getModifiers())
                && !type.isAnnotationPresent(Internal.class)
                && !type.getPackage().isAnnotationPresent(Internal.class)
                && (type.getEnclosingClass() == null || isApi(type.getEnclosingClass()));
    }

    /** Returns the lines that list a type. */
    static List<String> lines(Class<?> type) {
        if (type.getPackageName().endsWith(".proto")) {
            return List.of(type.getName());
        }
        Stream<String> members =
                members(type).filter(member -> !isImplied(member)).map(FrozenApi::line).sorted();
        return Stream.concat(Stream.of(type.getName() + components(type)), members).toList();
    }

    private static String components(Class<?> type) {
        return type.isRecord()
                ? Stream.of(type.getRecordComponents())
                        .map(part -> part.getType().getSimpleName() + " " + part.getName())
                        .collect(Collectors.joining(", ", "(", ")"))
                : "";
    }

    /** Whether the type declares or inherits the member of this line. */
    private static boolean offers(Class<?> type, String line) {
        return Stream.concat(Stream.of(type), supertypes(type))
                .flatMap(FrozenApi::members)
                .anyMatch(member -> line(member).equals(line));
    }

    private static Stream<Member> members(Class<?> type) {
        return Stream.<Member[]>of(
                        type.getDeclaredFields(),
                        type.getDeclaredConstructors(),
                        type.getDeclaredMethods())
                .flatMap(Stream::of)
                .filter(member -> isAccessible(member.getModifiers()) && !member.isSynthetic())
                .filter(member -> !((AnnotatedElement) member).isAnnotationPresent(Internal.class));
    }

    private static boolean isAccessible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private static boolean isImplied(Member member) {
        Class<?> type = member.getDeclaringClass();
        List<RecordComponent> parts =
                type.isRecord() ? List.of(type.getRecordComponents()) : List.of();
        return switch (member) {
            case Constructor<?> constructor ->
                    type.isRecord()
                            && Arrays.equals(
                                    constructor.getParameterTypes(),
                                    parts.stream().map(RecordComponent::getType).toArray());
            case Method method ->
                    parts.stream().anyMatch(part -> part.getAccessor().equals(method))
                            || overrides(method);
            default -> false;
        };
    }

    /** Whether {@code Object} or a supertype in Ashlar, which is checked itself, has the method. */
    private static boolean overrides(Method method) {
        return !Modifier.isStatic(method.getModifiers())
                && supertypes(method.getDeclaringClass())
                        .filter(type -> type == Object.class || isAshlarsPublic(type))
                        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                        .filter(other -> Modifier.isPublic(other.getModifiers()))
                        .anyMatch(other ->
                                other.getName().equals(method.getName())
                                        && Arrays.equals(
                                                other.getParameterTypes(),
                                                method.getParameterTypes()));
    }

    private static boolean isAshlarsPublic(Class<?> type) {
        return type.getName().startsWith("io.ashlar.") && isAccessible(type.getModifiers());
    }

    private static Stream<Class<?>> supertypes(Class<?> type) {
        return Stream.<Class<?>>concat(
                        Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                .flatMap(parent -> Stream.concat(Stream.of(parent), supertypes(parent)));
    }

    private static String line(Member member) {
        return INDENT
                + switch (member) {
                    case Field field -> field.getName() + ": " + field.getType().getSimpleName();
                    case Method method ->
                            method.getName()
                                    + parameters(method)
                                    + ": "
                                    + method.getReturnType().getSimpleName();
                    default ->
                            "new "
                                    + member.getDeclaringClass().getSimpleName()
                                    + parameters((Executable) member);
                };
    }

    private static String parameters(Executable member) {
        return Stream.of(member.getParameterTypes())
                .map(Class::getSimpleName)
                .collect(Collectors.joining(", ", "(", ")"));
    }
}
