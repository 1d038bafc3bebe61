package io.ashlar.metadata;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.syntax.elements.ClassesShouldConjunction;
import com.tngtech.archunit.lang.syntax.elements.ClassesThat;
import io.ashlar.metadata.catalog.CatalogArrows;
import io.ashlar.metadata.raft.RaftArrows;
import java.time.Clock;
import java.time.Instant;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.UUID;

/** Enforces the allowed dependencies between packages (CONTRIBUTING.md). */
@AnalyzeClasses(
        packages = "io.ashlar.metadata",
        importOptions = {DoNotIncludeTests.class, ArrowsTest.WithoutGeneratedCode.class})
class ArrowsTest {

    /** The protobuf classes are slow to import. The rules still see each dependency on them. */
    static final class WithoutGeneratedCode implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("/io/ashlar/metadata/proto/");
        }
    }

    private static final String[] PURE = {
        "..model..", "..api..", "..event..", "..catalog..", "..table.."
    };

    @ArchTest
    static final ArchRule pureCodeHasNoLibraryNetworkThreadOrFile =
            noDependenciesOf(PURE)
                    .resideInAnyPackage(
                            "org.apache.ratis..",
                            "org.rocksdb..",
                            "com.google.protobuf..",
                            "io.ashlar.metadata.proto..",
                            "io.netty..",
                            "org.slf4j..",
                            "java.io..",
                            "java.net..",
                            "java.nio..",
                            "java.security..",
                            "java.util.concurrent..");

    @ArchTest
    static final ArchRule pureCodeHasNoClockNorRandomness =
            noClasses()
                    .that()
                    .resideInAnyPackage(PURE)
                    .should()
                    .callMethod(System.class, "nanoTime")
                    .orShould()
                    .callMethod(System.class, "currentTimeMillis")
                    .orShould()
                    .callMethod(Math.class, "random")
                    .orShould()
                    .callMethod(UUID.class, "randomUUID")
                    .orShould()
                    .dependOnClassesThat()
                    .resideInAPackage("java.util.random..")
                    .orShould()
                    .dependOnClassesThat()
                    .belongToAnyOf(
                            Random.class,
                            SplittableRandom.class,
                            Clock.class,
                            Instant.class,
                            Thread.class);

    @ArchTest
    static final ArchRule onlyRaftKnowsRatis =
            noClasses()
                    .that()
                    .resideOutsideOfPackage("..metadata.raft..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage("org.apache.ratis..");

    @ArchTest
    static final ArchRule onlyTheStoreKnowsRocksDb =
            noClasses()
                    .that()
                    .resideOutsideOfPackage("..metadata.store..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage("org.rocksdb..");

    @ArchTest
    static final ArchRule whatOthersSeeKnowsNothingBehindIt =
            noDependenciesOf("..metadata.model..", "..metadata.api..")
                    .resideInAnyPackage(
                            "..metadata.event..",
                            "..metadata.catalog..",
                            "..metadata.table..",
                            "..metadata.codec..",
                            "..metadata.store..",
                            "..metadata.raft..");

    @ArchTest
    static final ArchRule thePureCoreKnowsNoShell =
            noDependenciesOf("..metadata.event..", "..metadata.catalog..", "..metadata.table..")
                    .resideInAnyPackage(
                            "..metadata.codec..", "..metadata.store..", "..metadata.raft..");

    @ArchTest
    static final ArchRule theStoreDoesNotKnowRaft =
            noDependenciesOf("..metadata.store..", "..metadata.codec..")
                    .resideInAPackage("..metadata.raft..");

    @ArchTest
    static final ArchRule noPackagesFormACircle =
            slices().matching("io.ashlar.metadata.(**)").should().beFreeOfCycles();

    @ArchTest static final ArchTests catalog = ArchTests.in(CatalogArrows.class);

    @ArchTest static final ArchTests raft = ArchTests.in(RaftArrows.class);

    private static ClassesThat<ClassesShouldConjunction> noDependenciesOf(String... packages) {
        return noClasses().that().resideInAnyPackage(packages).should().dependOnClassesThat();
    }
}
