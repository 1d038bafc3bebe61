package io.ashlar.ops;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.syntax.elements.ClassesShouldConjunction;
import com.tngtech.archunit.lang.syntax.elements.ClassesThat;
import java.time.ZoneId;
import java.util.Set;

/** Enforces the dependency order of packages, above all: ops, dataplane, metadata.api, common. */
@AnalyzeClasses(
        packages = "io.ashlar",
        importOptions = {
            ImportOption.DoNotIncludeTests.class,
            ArrowsTest.WithoutGeneratedCode.class
        })
class ArrowsTest {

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
    static final ArchRule commandsAndReportsNeedTheMetadataApiOnly =
            noDependenciesOf("io.ashlar.ops.report..")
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
    static final ArchRule actionsKnowNoneOfTheirCallers =
            noDependenciesOf("io.ashlar.ops.action..")
                    .resideInAnyPackage(
                            "picocli..",
                            "io.ashlar.ops.cli..",
                            "io.ashlar.ops.api..",
                            "io.ashlar.ops.csi..",
                            "io.ashlar.ops.console..");

    @ArchTest
    static final ArchRule actionsNeitherPrintNorFormat =
            noDependenciesOf("io.ashlar.ops.action..")
                    .haveNameMatching(
                            "java\\.io\\.(Console|PrintWriter|PrintStream)|.*\\.(Json|JsonPages|TextTable)");

    @ArchTest
    static final ArchRule apiPackagesDependOnlyDownwards =
            layeredArchitecture()
                    .consideringOnlyDependenciesInLayers()
                    .layer("server")
                    .definedBy("io.ashlar.ops.api")
                    .layer("resource")
                    .definedBy("io.ashlar.ops.api.resource")
                    .layer("route")
                    .definedBy("io.ashlar.ops.api.route")
                    .layer("http")
                    .definedBy("io.ashlar.ops.api.http")
                    .whereLayer("resource")
                    .mayOnlyAccessLayers("route", "http")
                    .whereLayer("route")
                    .mayOnlyAccessLayers("http")
                    .whereLayer("http")
                    .mayNotAccessAnyLayer();

    @ArchTest
    static final ArchRule nothingDependsOnTheCommandLine =
            noClasses()
                    .that()
                    .resideOutsideOfPackage("io.ashlar.ops.cli..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage("io.ashlar.ops.cli..");

    @ArchTest
    static final ArchRule commandLineSubpackagesKnowNoCommands =
            noDependenciesOf("io.ashlar.ops.cli.*").resideInAPackage("io.ashlar.ops.cli");

    @ArchTest
    static final ArchRule sessionAndConfigKnowNoImages =
            noDependenciesOf("io.ashlar.ops.cli.session", "io.ashlar.ops.cli.config")
                    .resideInAPackage("io.ashlar.ops.cli.image");

    @ArchTest
    static final ArchRule sessionKnowsNoConfigFiles =
            noDependenciesOf("io.ashlar.ops.cli.session")
                    .resideInAPackage("io.ashlar.ops.cli.config");

    @ArchTest
    static final ArchRule packagesAreFreeOfCycles =
            slices().matching("io.ashlar.ops.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule theNodeServiceKnowsNoControllerOrClaims =
            noDependenciesOf("io.ashlar.ops.csi.node")
                    .resideInAnyPackage("io.ashlar.ops.csi.controller", "io.ashlar.ops.csi.claim");

    private static ClassesThat<ClassesShouldConjunction> noDependenciesOf(String... packages) {
        return noClasses().that().resideInAnyPackage(packages).should().dependOnClassesThat();
    }
}
