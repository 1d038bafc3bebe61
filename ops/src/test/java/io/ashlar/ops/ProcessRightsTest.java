package io.ashlar.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares the documented rights of each role with the requests that its process can build. A
 * missing right would otherwise show only when a rare path runs.
 */
class ProcessRightsTest {

    private static final JavaClasses CLASSES =
            new ClassFileImporter()
                    .withImportOption(new ImportOption.DoNotIncludeTests())
                    .withImportOption(location ->
                            !location.matches(
                                    Pattern.compile(
                                            ".*/io/ashlar/(metadata/(?!api)|grpc|stores).*")))
                    .importPackages("io.ashlar");

    @ParameterizedTest
    @CsvSource({
        "server, io.ashlar.(dataplane..*|ops.daemon.(ServerReadiness|CertificateReporter))",
        "runner, io.ashlar.ops.(runner..*|daemon.CertificateReporter)",
        "csi-controller, io.ashlar.ops.kubernetes.(?!cli).*",
        "csi-node, io.ashlar.ops.kubernetes.node..*"
    })
    void aRoleAllowsWhatItsProcessCanSendAndNoOtherCommand(String role, String entryClasses)
            throws IOException {
        Set<String> allowed = new TreeSet<>();
        for (String line : Files.readAllLines(Path.of("docs/internals/rights.md"))) {
            if (line.matches("\\| [a-z, -]*" + role + "[a-z, -]* \\| `.*")) {
                Pattern.compile("`(\\w+)`")
                        .matcher(line)
                        .results()
                        .forEach(name -> allowed.add(name.group(1)));
            }
        }
        Set<String> built = requestsFrom(entryClasses);
        Set<String> commands =
                Stream.of(Command.class.getPermittedSubclasses())
                        .map(Class::getSimpleName)
                        .collect(Collectors.toSet());
        assertEquals(
                "missing [], unused []",
                "missing %s, unused %s"
                        .formatted(
                                built.stream().filter(name -> !allowed.contains(name)).toList(),
                                allowed.stream()
                                        .filter(name ->
                                                commands.contains(name) && !built.contains(name))
                                        .toList()));
    }

    /** Follows all calls. Creating an object also reaches the methods that it overrides. */
    private static Set<String> requestsFrom(String entryClasses) {
        Deque<JavaCodeUnit> open = new ArrayDeque<>();
        CLASSES.stream()
                .filter(type -> type.getName().matches(entryClasses))
                .forEach(type -> open.addAll(type.getCodeUnits()));
        Set<JavaCodeUnit> seen = new HashSet<>();
        Set<String> requests = new TreeSet<>();
        while (!open.isEmpty()) {
            JavaCodeUnit unit = open.pop();
            JavaClass owner = unit.getOwner();
            if (!owner.getName().startsWith("io.ashlar") || !seen.add(unit)) {
                continue;
            }
            owner.getStaticInitializer().ifPresent(open::add);
            if (unit.isConstructor()) {
                if (owner.isAssignableTo(Command.class) || owner.isAssignableTo(Query.class)) {
                    requests.add(owner.getSimpleName());
                }
                owner.getMethods().stream()
                        .filter(method ->
                                Stream.concat(
                                                owner.getAllRawInterfaces().stream(),
                                                owner.getAllRawSuperclasses().stream())
                                        .flatMap(type ->
                                                Stream.of(type.reflect().getDeclaredMethods()))
                                        .anyMatch(declared ->
                                                declared.getName().equals(method.getName())))
                        .forEach(open::add);
            }
            for (JavaAccess<?> access : unit.getAccessesFromSelf()) {
                if (access.getTarget().resolveMember().orElse(null)
                        instanceof JavaCodeUnit target) {
                    open.add(target);
                }
            }
        }
        requests.remove("IfMatch"); // it has the rule of the command inside
        return requests;
    }
}
