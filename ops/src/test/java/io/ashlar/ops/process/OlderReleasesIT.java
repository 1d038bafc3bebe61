package io.ashlar.ops.process;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the rolling upgrade of {@link UpgradeIT} from the releases before the latest. */
@Tag("long")
@Tag("full")
class OlderReleasesIT {

    static List<Arguments> upgrades() {
        return TestForm.part(
                Stream.of(ReleasedBuild.values())
                        .filter(from -> from != ReleasedBuild.LATEST)
                        .flatMap(from ->
                                Stream.of("metadata", "servers")
                                        .map(first -> Arguments.of(from, first)))
                        .toList());
    }

    @ParameterizedTest(name = "from {0}, {1} first")
    @MethodSource("upgrades")
    void clientsGoOnInEitherOrder(ReleasedBuild from, String first, @TempDir Path scratch)
            throws IOException {
        UpgradeIT.upgrade(from, first, scratch);
    }
}
