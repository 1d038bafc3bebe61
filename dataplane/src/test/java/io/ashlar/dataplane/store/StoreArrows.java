package io.ashlar.dataplane.store;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.List;

/** Enforces the order of the log store's packages, and that only the store uses them. */
public final class StoreArrows {
    private StoreArrows() {}

    private static final String LOG = "io.ashlar.dataplane.store.log";

    /** Lowest layer first. */
    private static final List<String> LAYERS =
            List.of(
                    LOG + ".task",
                    LOG + ".format",
                    LOG + ".state",
                    LOG + ".write",
                    LOG + ".read",
                    LOG + ".gc",
                    LOG);

    @ArchTest
    static final ArchRule THE_SUBPACKAGES_ARE_INTERNAL =
            noClasses()
                    .that()
                    .resideOutsideOfPackage(LOG + "..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage(LOG + ".*");

    @ArchTest
    static void aLayerUsesOnlyLowerLayers(JavaClasses classes) {
        for (int i = 0; i < LAYERS.size() - 1; i++) {
            String[] higher = LAYERS.subList(i + 1, LAYERS.size()).toArray(String[]::new);
            noClasses()
                    .that()
                    .resideInAPackage(LAYERS.get(i))
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(higher)
                    .check(classes);
        }
    }
}
