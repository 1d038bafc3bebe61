package io.ashlar.ops;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.syntax.elements.ClassesShouldConjunction;
import com.tngtech.archunit.lang.syntax.elements.ClassesThat;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.ops.api.route.TokenClient;
import io.ashlar.ops.report.Report;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Enforces the dependency order of packages, above all: ops, dataplane, metadata.api, common. */
@AnalyzeClasses(
        packages = "io.ashlar",
        importOptions = {
            ImportOption.DoNotIncludeTests.class,
            ArrowsTest.WithoutGeneratedCode.class
        })
class ArrowsTest {

    /**
     * The packages of ops in their order. Subpackages have the rank of the longest prefix that is
     * listed.
     */
    private static final List<String> LAYERS =
            List.of(
                    "json",
                    "tool",
                    "systemd",
                    "work",
                    "report",
                    "fstab",
                    "cluster",
                    "authority",
                    "apiclient",
                    "nvmeclient",
                    "source",
                    "attach",
                    "backup.store",
                    "tables",
                    "snapshot",
                    "volume",
                    "backup",
                    "replication",
                    "machine",
                    "health",
                    "host",
                    "runner",
                    "daemon",
                    "kubernetes",
                    "load",
                    "api.http",
                    "api.route",
                    "api.job",
                    "apiclient.relay",
                    "cli.config",
                    "cli.session",
                    "volume.image",
                    "agent",
                    "machine.setup",
                    "secret",
                    "health.support",
                    "health.api",
                    "backup.api",
                    "volume.api",
                    "snapshot.api",
                    "replication.api",
                    "machine.api",
                    "host.api",
                    "api.resource",
                    "console",
                    "api",
                    "volume.cli",
                    "backup.cli",
                    "snapshot.cli",
                    "replication.cli",
                    "host.cli",
                    "health.cli",
                    "secret.cli",
                    "machine.cli",
                    "kubernetes.cli",
                    "cli");

    private static final String[] SUBJECTS =
            Stream.of("snapshot", "volume", "backup", "machine", "health", "host")
                    .map(name -> "io.ashlar.ops." + name)
                    .toArray(String[]::new);

    /** The protobuf classes are slow to import. The rules still see each dependency on them. */
    static final class WithoutGeneratedCode implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("/io/ashlar/metadata/proto/");
        }
    }

    @ArchTest
    static final ArchRule nothingPointsUpToOps =
            noClasses()
                    .that()
                    .resideOutsideOfPackage("io.ashlar.ops..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage("io.ashlar.ops..");

    @ArchTest
    static final ArchRule metadataKnowsNoDataPlane =
            noDependenciesOf("io.ashlar.metadata..", "io.ashlar.common..")
                    .resideInAPackage("io.ashlar.dataplane..");

    @ArchTest
    static final ArchRule localTimesHaveOneFormat =
            noClasses()
                    .that()
                    .doNotHaveFullyQualifiedName("io.ashlar.ops.report.Times")
                    .should()
                    .callMethod(ZoneId.class, "systemDefault")
                    .because("printed times name their zone");

    @ArchTest
    static final ArchRule onlyConnectorsOpenNbdConnections =
            noClasses()
                    .that()
                    .doNotHaveSimpleName("NbdConnector")
                    .and()
                    .doNotHaveSimpleName("OutsideConnector")
                    .should()
                    .callMethodWhere(
                            DescribedPredicate.describe(
                                    "it connects to an NBD server",
                                    call ->
                                            Set.of(
                                                            "NativeSocket.connect",
                                                            "SocketWire.connect",
                                                            "NbdHandshake.begin",
                                                            "TlsTransport.start")
                                                    .contains(
                                                            call.getTargetOwner().getSimpleName()
                                                                    + "."
                                                                    + call.getName())))
                    .because(
                            "each connection within the cluster needs the process's certificate, and no other may use it");

    @ArchTest
    static final ArchRule routesReachTheClusterOnlyThroughTheClientOfTheirCall =
            noClasses()
                    .that()
                    .resideInAnyPackage("io.ashlar.ops.*.api", "io.ashlar.ops.api.resource")
                    .should()
                    .callCodeUnitWhere(
                            DescribedPredicate.describe(
                                    "it makes another client",
                                    call ->
                                            Set.of("TokenClient.<init>", "TokenClient.forAttempt")
                                                    .contains(
                                                            call.getTargetOwner().getSimpleName()
                                                                    + "."
                                                                    + call.getName())))
                    .orShould()
                    .dependOnClassesThat()
                    .haveNameMatching(".*\\.RaftMetadataClient");

    @ArchTest
    static final ArchRule routesAreGivenNoClient =
            noFields()
                    .that()
                    .areDeclaredInClassesThat()
                    .resideInAnyPackage("io.ashlar.ops.*.api", "io.ashlar.ops.api.resource")
                    .should()
                    .haveRawType(
                            assignableTo(MetadataClient.class)
                                    .and(not(equivalentTo(TokenClient.class))));

    @ArchTest
    static final ArchRule onlyAJobGetsAnUnfilteredClient =
            noMethods()
                    .that()
                    .areDeclaredIn(TokenClient.class)
                    .and()
                    .arePublic()
                    .and()
                    .doNotHaveName("forAttempt")
                    .should()
                    .haveRawReturnType(assignableTo(MetadataClient.class));

    @ArchTest
    static final ArchRule commonIsFreeOfCycles =
            slices().matching("io.ashlar.common.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule commonKnowsNoMetadata =
            noDependenciesOf("io.ashlar.common..").resideInAPackage("io.ashlar.metadata..");

    @ArchTest
    static final ArchRule dataPlaneSeesTheMetadataApiOnly =
            noDependenciesOf("io.ashlar.dataplane..")
                    .resideInAnyPackage(
                            "io.ashlar.metadata.catalog..",
                            "io.ashlar.metadata.table..",
                            "io.ashlar.metadata.event..",
                            "io.ashlar.metadata.store..",
                            "io.ashlar.metadata.raft..");

    @ArchTest
    static final ArchRule reportsNeedTheMetadataApiOnly =
            noClasses()
                    .that()
                    .resideInAPackage("io.ashlar.ops..")
                    .and()
                    .implement(Report.class)
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(
                            "io.ashlar.metadata.raft..",
                            "io.ashlar.metadata.store..",
                            "io.ashlar.metadata.catalog..",
                            "io.ashlar.metadata.table..",
                            "io.ashlar.dataplane..");

    @ArchTest
    static final ArchRule theInitiatorSharesNoCodeWithTheTarget =
            noDependenciesOf("io.ashlar.ops.nvmeclient..")
                    .resideInAPackage("io.ashlar.dataplane..");

    @ArchTest
    static void noArrowOfOpsPointsBack(JavaClasses classes) {
        List<String> backwards =
                classes.stream()
                        .filter(each -> each.getPackageName().startsWith("io.ashlar.ops."))
                        .flatMap(each -> each.getDirectDependenciesFromSelf().stream())
                        .filter(arrow ->
                                rank(arrow.getTargetClass()) > rank(arrow.getOriginClass()))
                        .map(Dependency::getDescription)
                        .toList();
        assertEquals(List.of(), backwards);
    }

    private static int rank(JavaClass type) {
        String name = type.getPackageName();
        if (!name.startsWith("io.ashlar.ops.")) {
            return -1;
        }
        return LAYERS.stream()
                .filter(layer -> (name + ".").startsWith("io.ashlar.ops." + layer + "."))
                .max(Comparator.comparingInt(String::length))
                .map(LAYERS::indexOf)
                .orElseThrow(() -> new AssertionError("add " + name + " to LAYERS"));
    }

    @ArchTest
    static final ArchRule actionsParseNoArguments =
            noDependenciesOf(SUBJECTS).resideInAPackage("picocli..");

    @ArchTest
    static final ArchRule actionsNeitherPrintNorFormat =
            noClasses()
                    .that()
                    .resideInAnyPackage(SUBJECTS)
                    .and()
                    .doNotImplement(Report.class)
                    .and()
                    .haveNameNotMatching(".*Report(\\$.*)?")
                    .should()
                    .dependOnClassesThat()
                    .haveNameMatching(
                            "java\\.io\\.(Console|PrintWriter|PrintStream)|.*\\.(Json|JsonPages|TextTable)");

    @ArchTest
    static final ArchRule onlyCommandsDependOnTheCommandLine =
            noClasses()
                    .that()
                    .resideOutsideOfPackages(
                            "io.ashlar.ops..cli..",
                            "io.ashlar.ops.volume.image",
                            "io.ashlar.ops.machine.setup",
                            "io.ashlar.ops.health.support")
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage("io.ashlar.ops..cli..");

    @ArchTest
    static final ArchRule sessionKnowsNoConfigFiles =
            noDependenciesOf("io.ashlar.ops.cli.session")
                    .resideInAPackage("io.ashlar.ops.cli.config");

    @ArchTest
    static final ArchRule packagesAreFreeOfCycles =
            slices().matching("io.ashlar.ops.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule theNodeServiceKnowsNoControllerOrClaims =
            noDependenciesOf("io.ashlar.ops.kubernetes.node")
                    .resideInAnyPackage(
                            "io.ashlar.ops.kubernetes.controller",
                            "io.ashlar.ops.kubernetes.claim");

    private static ClassesThat<ClassesShouldConjunction> noDependenciesOf(String... packages) {
        return noClasses().that().resideInAnyPackage(packages).should().dependOnClassesThat();
    }
}
