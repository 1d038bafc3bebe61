package io.ashlar.dataplane.server.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.model.ProbeReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProcessorWaitTest {

    private static final long MILLI = 1_000_000;
    private static final long WINDOW = 5000 * MILLI;

    private static void thread(Path threads, int id, String name, String statistics)
            throws IOException {
        Path thread = Files.createDirectories(threads.resolve(Integer.toString(id)));
        Files.writeString(thread.resolve("comm"), name + "\n");
        Files.writeString(thread.resolve("schedstat"), statistics + "\n");
    }

    @Test
    void onlyTheWaitOfEventLoopsSinceTheLastSampleCounts(@TempDir Path threads) throws IOException {
        RunQueueWait wait = new RunQueueWait(threads);
        thread(threads, 1, "loop-2-1", "5 1000 10");
        thread(threads, 2, "C2 CompilerThre", "5 1000 10");
        assertEquals(0, wait.takeMeanNanos());
        thread(threads, 1, "loop-2-1", "9 1600 12");
        thread(threads, 2, "C2 CompilerThre", "9 900000 11");
        thread(threads, 3, "loop-2-2", "unknown");
        assertEquals(300, wait.takeMeanNanos());
        assertEquals(0, new RunQueueWait(threads.resolve("missing")).takeMeanNanos());
    }

    @Test
    void aWindowHasTheLongerOfBothDelaysAndSaysWhatWasBusy() {
        LoadHistory history = new LoadHistory();
        history.timerRan(10 * MILLI);
        history.timerRan(30 * MILLI);
        history.endWindow(WINDOW, WINDOW, MILLI, 0);
        history.timerRan(0);
        history.endWindow(WINDOW, WINDOW / 10, 15 * MILLI, 500 << 20);
        assertEquals(
                new ProbeReport(List.of(), List.of(0, 15_000, 20_000), 0b100, 0b10),
                history.report(List.of()));
    }
}
