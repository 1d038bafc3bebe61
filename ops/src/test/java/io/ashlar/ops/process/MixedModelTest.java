package io.ashlar.ops.process;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Runs the Python tests of the model behind {@code ops/faults mixed}. */
class MixedModelTest {

    @Test
    void acceptsWhatThePromisesAllowAndNothingElse() {
        Program.require("python3", "python3");
        Path tests = Path.of("src", "test", "python", "test_mixed_model.py");
        Program.run(Duration.ofMinutes(1), "/usr/bin/python3", tests.toString());
    }
}
