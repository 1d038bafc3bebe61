package io.ashlar.ops.process;

import org.junit.jupiter.api.Test;

/** Runs the Python tests of {@code .ci/release}. */
class ReleaseRotationTest {

    @Test
    void aPartStaysDueUntilItPasses() {
        Program.require("git", "git");
        HistoryCheckerTest.run("test_release.py");
    }
}
