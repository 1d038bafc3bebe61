package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class CommitSignalTest {

    @Test
    void signalsBeforeAWaitEndThatOneAndTheNextIsLong() throws InterruptedException {
        CommitSignal commits = new CommitSignal();
        commits.signal();
        commits.signal();

        assertTrue(commits.await(100, TimeUnit.MILLISECONDS));
        long start = System.nanoTime();
        assertFalse(commits.await(100, TimeUnit.MILLISECONDS));
        assertTrue(System.nanoTime() - start >= TimeUnit.SECONDS.toNanos(1));
    }
}
