package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates a second power loss after every file operation of recovery. The next recovery must
 * still meet the guarantees that held at the first crash.
 */
@Tag("long")
class RecoveryCrashTest {

    private static final int STEPS = 120;
    private int states;

    @Test
    void aPowerLossDuringRecoveryLosesNothingMore() throws IOException {
        for (long seed = 1; seed <= 2; seed++) {
            assertEquals(Optional.empty(), firstViolation(seed), "seed " + seed);
        }
        assertTrue(states > 5_000, states + " states");
    }

    private Optional<String> firstViolation(long seed) throws IOException {
        CrashWorkload workload =
                new CrashWorkload(
                        seed,
                        FaultyFiles.Fault.NONE,
                        CrashCheck.environment("boot-1", seed),
                        ForgetfulDisk.UNIT);
        workload.run(STEPS);
        CrashCheck check = new CrashCheck(workload, "boot-3");
        ForgetfulDisk.Cursor cursor = workload.disk.new Cursor();
        Random random = new Random(seed);
        Optional<String> wrong = Optional.empty();
        while (wrong.isEmpty() && cursor.advance()) {
            ForgetfulDisk left = cursor.crashed(ForgetfulDisk.random(random));
            Recovery.open(
                            left,
                            Samples.CLUSTER,
                            CrashCheck.environment("boot-2", seed),
                            BenchDevice.OPTIONS)
                    .device()
                    .close();
            wrong = whileOpening(check, left.new Cursor(), cursor.done(), random);
        }
        return wrong;
    }

    private Optional<String> whileOpening(
            CrashCheck check, ForgetfulDisk.Cursor opening, int done, Random random)
            throws IOException {
        while (opening.advance()) {
            for (ForgetfulDisk.Fate fate :
                    List.of(ForgetfulDisk.NONE, ForgetfulDisk.random(random))) {
                states++;
                Optional<String> wrong =
                        check.violation(opening.crashed(fate), done, true, random.nextLong());
                if (wrong.isPresent()) {
                    return wrong.map(w -> w + ", when opening had done " + opening.done());
                }
            }
        }
        return Optional.empty();
    }
}
