package io.ashlar.dataplane;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.syntax.elements.ClassesShouldConjunction;
import com.tngtech.archunit.lang.syntax.elements.ClassesThat;
import io.ashlar.dataplane.store.StoreArrows;

/** Enforces the dependency rules between packages, and that the state machines stay pure. */
@AnalyzeClasses(
        packages = "io.ashlar.dataplane",
        importOptions = ImportOption.DoNotIncludeTests.class)
final class ArrowsTest {

    private static final String ROOT = "io.ashlar.dataplane.";
    private static final String[] PURE = {
        ROOT + "coordinator..", ROOT + "mirror..", ROOT + "journal..", ROOT + "message.."
    };

    @ArchTest
    static final ArchRule THE_STATE_MACHINES_ARE_PURE =
            noDependenciesOf(PURE)
                    .resideInAnyPackage(
                            "io.netty..",
                            "org.apache.ratis..",
                            "org.rocksdb..",
                            "com.codahale..",
                            "org.slf4j..",
                            "java.io..",
                            "java.net..",
                            "java.nio..",
                            "java.util.concurrent..");

    @ArchTest
    static final ArchRule THE_STATE_MACHINES_USE_NO_CLOCK_OR_RANDOMNESS =
            noClasses()
                    .that()
                    .resideInAnyPackage(PURE)
                    .or()
                    .resideInAPackage(ROOT + "lease..")
                    .should()
                    .callMethod(System.class, "nanoTime")
                    .orShould()
                    .callMethod(System.class, "currentTimeMillis")
                    .orShould()
                    .dependOnClassesThat()
                    .belongToAnyOf(java.util.Random.class, Thread.class, java.time.Clock.class);

    @ArchTest
    static final ArchRule THE_STATE_MACHINES_DO_NOT_DEPEND_ON_THEIR_CALLERS =
            noDependenciesOf(PURE)
                    .resideInAnyPackage(
                            ROOT + "lease..",
                            ROOT + "shard..",
                            ROOT + "server..",
                            ROOT + "net..",
                            ROOT + "front..",
                            ROOT + "nbd..",
                            ROOT + "nvme..",
                            ROOT + "store.log..",
                            ROOT + "store.file..");

    @ArchTest
    static final ArchRule LEASES_DO_IO_ONLY_THROUGH_THEIR_PORT =
            noDependenciesOf(ROOT + "lease..")
                    .resideInAnyPackage(
                            ROOT + "shard..",
                            ROOT + "net..",
                            ROOT + "front..",
                            ROOT + "nbd..",
                            ROOT + "nvme..",
                            ROOT + "store..",
                            "org.slf4j..",
                            "java.io..",
                            "java.net..",
                            "java.nio..");

    @ArchTest
    static final ArchRule A_FRONT_END_DEPENDS_ONLY_ON_VOLUMES =
            noDependenciesOf(ROOT + "front..", ROOT + "nbd..", ROOT + "nvme..")
                    .resideInAnyPackage(
                            ROOT + "coordinator..",
                            ROOT + "mirror..",
                            ROOT + "store..",
                            ROOT + "net..",
                            ROOT + "shard..",
                            ROOT + "lease..",
                            ROOT + "forward..",
                            ROOT + "server..",
                            "io.ashlar.metadata..");

    @ArchTest
    static final ArchRule NVME_AND_THE_SHARED_PARTS_DO_NOT_DEPEND_ON_NBD =
            noDependenciesOf(ROOT + "front..", ROOT + "nvme..").resideInAPackage(ROOT + "nbd..");

    @ArchTest
    static final ArchRule THE_PROTOCOLS_KNOW_NO_CONNECTION =
            noDependenciesOf(ROOT + "nbd.protocol..", ROOT + "nvme.protocol..")
                    .resideInAnyPackage(
                            ROOT + "nbd",
                            ROOT + "nvme",
                            ROOT + "front..",
                            ROOT + "loop..",
                            "io.netty.channel..",
                            "io.netty.handler..",
                            "java.util.concurrent..");

    @ArchTest
    static final ArchRule THE_STORE_DOES_NOT_DEPEND_ON_THE_NETWORK =
            noDependenciesOf(ROOT + "store..")
                    .resideInAnyPackage(
                            "io.netty..",
                            ROOT + "net..",
                            ROOT + "front..",
                            ROOT + "nbd..",
                            ROOT + "nvme..",
                            ROOT + "shard..");

    @ArchTest
    static final ArchRule FILES_ARE_FOR_THE_LOG =
            classes()
                    .that()
                    .resideInAPackage(ROOT + "store.file..")
                    .should()
                    .onlyBeAccessed()
                    .byAnyPackage(ROOT + "store.file..", ROOT + "store.log..");

    @ArchTest
    static final ArchRule THE_METADATA_GROUP_IS_KNOWN_BY_ITS_API =
            noClasses()
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(
                            "io.ashlar.metadata.raft..",
                            "io.ashlar.metadata.store..",
                            "io.ashlar.metadata.catalog..",
                            "io.ashlar.metadata.table..",
                            "io.ashlar.metadata.event..");

    @ArchTest
    static final ArchRule NO_PACKAGE_DEPENDS_ON_THE_SERVER =
            classes()
                    .that()
                    .resideInAPackage(ROOT + "server..")
                    .should()
                    .onlyBeAccessed()
                    .byAnyPackage(ROOT + "server..");

    @ArchTest
    static final ArchRule PACKAGES_ARE_FREE_OF_CYCLES =
            slices().matching(ROOT + "(**)").should().beFreeOfCycles();

    @ArchTest static final ArchTests STORE = ArchTests.in(StoreArrows.class);

    private static ClassesThat<ClassesShouldConjunction> noDependenciesOf(String... packages) {
        return noClasses().that().resideInAnyPackage(packages).should().dependOnClassesThat();
    }
}
