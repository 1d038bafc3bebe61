package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

    @Test
    void everyPeerWaitsForIt(@TempDir Path directory) {
        try (TestGroup group = new TestGroup(directory, config -> config).startAll()) {
            for (HostPort peer : group.addresses()) {
                TestGroup.await(() -> waitsForIt(Group.peerId(peer).toString()));
            }
        }
    }

    private static boolean waitsForIt(String peer) {
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(thread -> thread.getKey().getName().startsWith(peer + "@"))
                .flatMap(thread -> Stream.of(thread.getValue()))
                .anyMatch(frame -> frame.getClassName().equals(CommitSignal.class.getName()));
    }
}
