package io.ashlar.metadata.catalog;

import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Enforces the dependency order of the catalog's subpackages. */
@AnalyzeClasses(packages = "io.ashlar.metadata.catalog", importOptions = DoNotIncludeTests.class)
class CatalogArrowsTest {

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
                    .layer("rules")
                    .definedBy("..catalog.rules")
                    .whereLayer("root")
                    .mayNotBeAccessedByAnyLayer()
                    .whereLayer("balance")
                    .mayOnlyBeAccessedByLayers("root", "plan")
                    .whereLayer("apply")
                    .mayOnlyBeAccessedByLayers("root")
                    .whereLayer("plan")
                    .mayOnlyBeAccessedByLayers("root")
                    .whereLayer("query")
                    .mayOnlyBeAccessedByLayers("root");
}
