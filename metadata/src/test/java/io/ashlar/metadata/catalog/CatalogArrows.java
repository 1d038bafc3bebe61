package io.ashlar.metadata.catalog;

import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Enforces the dependency order of the catalog's subpackages. */
public final class CatalogArrows {
    private CatalogArrows() {}

    @ArchTest
    static final ArchRule subpackagesDependOnlyOnRules =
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
                    .whereLayer("root")
                    .mayNotBeAccessedByAnyLayer()
                    .whereLayer("balance")
                    .mayOnlyBeAccessedByLayers("root", "plan")
                    .whereLayer("space")
                    .mayOnlyBeAccessedByLayers("root", "plan", "query")
                    .whereLayer("apply")
                    .mayOnlyBeAccessedByLayers("root")
                    .whereLayer("plan")
                    .mayOnlyBeAccessedByLayers("root")
                    .whereLayer("health")
                    .mayOnlyBeAccessedByLayers("root", "query")
                    .whereLayer("query")
                    .mayOnlyBeAccessedByLayers("root");
}
