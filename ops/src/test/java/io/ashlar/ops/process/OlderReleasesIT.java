package io.ashlar.ops.process;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the rolling upgrade of {@link UpgradeIT} from the releases before the latest. */
@Tag("long")
@Tag("full")
class OlderReleasesIT {

    @ParameterizedTest(name = "from {0}, {1} first")
    @CsvSource({
        "THIRD, metadata",
        "THIRD, servers",
        "SECOND, metadata",
        "SECOND, servers",
        "FIRST, metadata",
        "FIRST, servers"
    })
    void clientsGoOnInEitherOrder(ReleasedBuild from, String first, @TempDir Path scratch)
            throws IOException {
        UpgradeIT.upgrade(from, first, scratch);
    }
}
