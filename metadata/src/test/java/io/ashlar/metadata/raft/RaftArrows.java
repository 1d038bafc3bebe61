package io.ashlar.metadata.raft;

import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Checks the dependencies between this package and its subpackages. */
public final class RaftArrows {
    private RaftArrows() {}

    private static final String ROOT = "io.ashlar.metadata.raft";

    @ArchTest
    static final ArchRule subpackagesDependOnlyOnLowerOnes =
            layeredArchitecture()
                    .consideringOnlyDependenciesInLayers()
                    .layer("protocol")
                    .definedBy(ROOT + ".protocol")
                    .layer("client")
                    .definedBy(ROOT + ".client")
                    .layer("storage")
                    .definedBy(ROOT + ".storage")
                    .layer("machine")
                    .definedBy(ROOT + ".machine")
                    .layer("transport")
                    .definedBy(ROOT + ".transport")
                    .layer("leader")
                    .definedBy(ROOT + ".leader")
                    .layer("metrics")
                    .definedBy(ROOT + ".metrics")
                    .layer("root")
                    .definedBy(ROOT)
                    .whereLayer("protocol")
                    .mayNotAccessAnyLayer()
                    .whereLayer("client")
                    .mayOnlyAccessLayers("protocol")
                    .whereLayer("storage")
                    .mayOnlyAccessLayers("protocol")
                    .whereLayer("leader")
                    .mayOnlyAccessLayers("protocol")
                    .whereLayer("machine")
                    .mayOnlyAccessLayers("protocol", "storage")
                    .whereLayer("transport")
                    .mayOnlyAccessLayers("protocol", "storage")
                    .whereLayer("metrics")
                    .mayOnlyAccessLayers("protocol", "machine");
}
