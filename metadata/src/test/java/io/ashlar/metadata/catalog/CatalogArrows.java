package io.ashlar.metadata.catalog;

import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Enforces the dependency order of the catalog's subpackages. */
public final class CatalogArrows {
    private CatalogArrows() {}

    @ArchTest
    static final ArchRule subpackagesDependOnlyDownwards =
            layeredArchitecture()
                    .consideringOnlyDependenciesInLayers()
                    .layer("root")
                    .definedBy("..metadata.catalog")
                    .layer("apply")
                    .definedBy("..catalog.apply")
                    .layer("plan")
                    .definedBy("..catalog.plan")
                    .layer("query")
                    .definedBy("..catalog.query")
                    .layer("balance")
                    .definedBy("..catalog.balance")
                    .layer("health")
                    .definedBy("..catalog.health")
                    .layer("space")
                    .definedBy("..catalog.space")
                    .layer("rules")
                    .definedBy("..catalog.rules")
                    .layer("history")
                    .definedBy("..catalog.history")
                    .layer("audit")
                    .definedBy("..catalog.audit")
                    .layer("periodic")
                    .definedBy("..catalog.periodic")
                    .whereLayer("root")
                    .mayOnlyBeAccessedByLayers("periodic")
                    .whereLayer("history")
                    .mayOnlyBeAccessedByLayers("root")
                    .whereLayer("periodic")
                    .mayNotBeAccessedByAnyLayer()
                    .whereLayer("balance")
                    .mayOnlyBeAccessedByLayers("periodic", "root", "plan")
                    .whereLayer("space")
                    .mayOnlyBeAccessedByLayers("periodic", "root", "plan", "query")
                    .whereLayer("apply")
                    .mayOnlyBeAccessedByLayers("root")
                    .whereLayer("audit")
                    .mayOnlyBeAccessedByLayers("root")
                    .whereLayer("plan")
                    .mayOnlyBeAccessedByLayers("root", "audit")
                    .whereLayer("health")
                    .mayOnlyBeAccessedByLayers("periodic", "root", "query")
                    .whereLayer("query")
                    .mayOnlyBeAccessedByLayers("root");
}
