package io.ashlar.dataplane.server.control;

import io.ashlar.common.time.Backoff;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends changes of in-sync sets to the metadata group in batches. All changes that arrive while one
 * command is in flight are sent together in the next command, up to 1000 at a time. Losing a server
 * with ten thousand mirrors thus costs about ten Raft log entries. Thread-safe; it sends on its own
 * virtual thread.
 */
final class MemberChangeBatcher implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MemberChangeBatcher.class);
    private static final int BATCH = 1000;

    private record Proposal(
            Command.MemberChange change,
            BiConsumer<Command.MemberChange, Answer.MemberResult> answer) {}

    private final BlockingQueue<Proposal> queue = new LinkedBlockingQueue<>();

    /** The changes that are queued or in flight. */
    private final Set<Command.MemberChange> unanswered = ConcurrentHashMap.newKeySet();

    private final Function<Command, Answer> submit;
    private final Backoff backoff = new Backoff(Duration.ofMillis(10), Duration.ofSeconds(1));
    private final Thread sender;

    MemberChangeBatcher(Function<Command, Answer> submit) {
        this.submit = submit;
        this.sender = Thread.ofVirtual().name("proposals").start(this::send);
    }

    /**
     * Queues a change, unless an equal change is still unanswered. Such a duplicate can only come
     * from the same coordinator, which will get the answer to the original.
     */
    void add(
            Command.MemberChange change,
            BiConsumer<Command.MemberChange, Answer.MemberResult> answer) {
        if (unanswered.add(change)) {
            queue.add(new Proposal(change, answer));
        }
    }

    private void send() {
        List<Proposal> batch = new ArrayList<>();
        try {
            while (true) {
                batch.clear();
                batch.add(queue.take());
                queue.drainTo(batch, BATCH - 1);
                deliverAll(batch);
            }
        } catch (InterruptedException e) {
            // Closed: the coordinators that proposed changes are stepping down or gone.
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Sends a batch, and queues it again after any failure. The sender thread must not die, because
     * no in-sync set could change without it.
     */
    private void deliverAll(List<Proposal> batch) {
        try {
            deliver(batch);
            backoff.reset();
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.error("proposing in-sync set changes failed and will be retried", e);
            queue.addAll(batch); // the changes are idempotent
            LockSupport.parkNanos(backoff.next().toNanos());
        }
    }

    private void deliver(List<Proposal> batch) {
        Answer answer =
                submit.apply(
                        new Command.ChangeMembers(batch.stream().map(Proposal::change).toList()));
        batch.forEach(proposal -> unanswered.remove(proposal.change()));
        if (answer instanceof Answer.MembersChanged changed) {
            for (int i = 0; i < batch.size(); i++) {
                answer(batch.get(i), changed.results().get(i));
            }
        } else {
            LOG.error("unexpected answer to in-sync set changes: {}", answer);
        }
    }

    private static void answer(Proposal proposal, Answer.MemberResult result) {
        try {
            proposal.answer().accept(proposal.change(), result);
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.error("cannot deliver the answer to {}", proposal.change(), e);
        }
    }

    @Override
    public void close() {
        sender.interrupt();
    }
}
