package io.ashlar.metadata.raft.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.Cluster;
import io.ashlar.metadata.codec.Reply;
import io.ashlar.metadata.raft.TestGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RequestBatcherTest {
    private final BlockingQueue<List<Command>> calls = new LinkedBlockingQueue<>();
    private final Semaphore ends = new Semaphore(0);
    private final RequestBatcher<Command> batches = new RequestBatcher<>(this::call);
    private volatile int taken = Integer.MAX_VALUE;

    private List<Reply> call(List<Command> commands) {
        calls.add(commands);
        ends.acquireUninterruptibly();
        if (taken == 0) {
            throw new StorageException(ErrorCode.UNAVAILABLE, "no leader");
        }
        return commands.stream().limit(taken).map(RequestBatcherTest::reply).toList();
    }

    private static Command command(int number) {
        return Cluster.createVolume("v" + number, Cluster.GIB, 3);
    }

    private static Reply reply(Command command) {
        return new Reply.Answered(new Answer.Rejected(ErrorCode.INVALID, command.toString()));
    }

    /** Each caller is queued before the next one starts. */
    private List<CompletableFuture<Optional<Reply>>> callers(int count) {
        List<CompletableFuture<Optional<Reply>>> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Command command = command(i);
            all.add(
                    CompletableFuture.supplyAsync(
                            () -> batches.send(command),
                            task -> {
                                Thread thread = Thread.ofPlatform().daemon().start(task);
                                TestGroup.await(() -> thread.getState() == Thread.State.WAITING);
                            }));
        }
        return all;
    }

    private List<Integer> callsFor(int callers) {
        List<CompletableFuture<Optional<Reply>>> replies = callers(callers);
        ends.release(callers);
        for (int i = 0; i < callers; i++) {
            assertEquals(Optional.of(reply(command(i))), replies.get(i).join());
        }
        return calls.stream().map(List::size).toList();
    }

    @Test
    void commandsThatGatherGoInOneCallAndEachGetsItsOwnReply() {
        assertEquals(
                List.of(1, RequestBatcher.MAX_BATCH, 2), callsFor(RequestBatcher.MAX_BATCH + 3));
    }

    @Test
    void commandsThatTheLeaderLeftGoFirstInTheNextCall() {
        taken = 2;
        assertEquals(List.of(1, 5, 3, 1), callsFor(6));
        assertEquals(
                List.of(command(0), command(1), command(3), command(5)),
                calls.stream().map(List::getFirst).toList());
    }

    @Test
    void aLeaderWithoutBatchingGetsConcurrentCalls() {
        taken = 1;
        List<CompletableFuture<Optional<Reply>>> replies = callers(4);
        ends.release(4);
        assertEquals(
                List.of(true, true, false, false),
                replies.stream().map(reply -> reply.join().isPresent()).toList());
    }

    @Test
    void aFailedCallReleasesAllCallers() {
        taken = 0;
        List<CompletableFuture<Optional<Reply>>> replies = callers(3);
        ends.release(2);
        assertThrows(CompletionException.class, replies.getFirst()::join);
        assertEquals(Optional.empty(), replies.get(1).join());
        assertEquals(Optional.empty(), replies.get(2).join());
        taken = 1;
        assertEquals(Optional.of(reply(command(7))), batches.send(command(7)));
    }

    @Test
    void commandsThatAreUnsafeToRepeatAreSentAlone() {
        assertFalse(RequestBatcher.accepts(new Command.DeleteVolume("v", false)));
        assertFalse(
                RequestBatcher.accepts(
                        new Command.AcquireLease(new VolumeId(1), Cluster.holder(1, 1), true)));
    }
}
