package io.ashlar.ops.cli.session;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.raft.MetadataGroup;
import io.ashlar.metadata.raft.PeerState;
import io.ashlar.metadata.raft.PeerSurvey;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A question to the metadata group, on a thread of its own. If its peers show that no answer can
 * come, whoever asked does not wait for one, and is told why.
 */
final class PendingRequest<A> {

    /** In which most answers are there. */
    private static final Duration FAST_ANSWER = Duration.ofMillis(200);

    /** Who seems well may answer yet, or may have lost its majority a moment ago. */
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

    /** The kernel of a frozen one keeps what arrives. */
    private static final Set<PeerState.Role> LISTENING =
            EnumSet.of(
                    PeerState.Role.LEADER,
                    PeerState.Role.FOLLOWER,
                    PeerState.Role.BUSY,
                    PeerState.Role.SILENT);

    /** Who is not there may be starting. */
    private static final Duration STARTUP_GRACE = Duration.ofSeconds(10);

    /** They are there, and it does not help. */
    private static final Set<PeerState.Role> STUCK =
            EnumSet.of(PeerState.Role.SILENT, PeerState.Role.REFUSING);

    private final CompletableFuture<A> answer;

    private final PeerProbes surveys;

    /** Empty until the answer is slow. */
    private List<PeerState> peers = List.of();

    /**
     * Begins to ask.
     *
     * @param surveys consulted if the answer is slow, and again while that explains nothing
     */
    PendingRequest(PeerProbes surveys, Supplier<A> ask) {
        this.surveys = surveys;
        answer =
                CompletableFuture.supplyAsync(
                        ask, task -> Thread.ofPlatform().daemon().name("question").start(task));
    }

    /** Whether an answer or a failure is there, now or within this time. */
    boolean awaitDone(Duration timeout) {
        return answer.handle((_, _) -> true)
                .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    /**
     * The answer, while the group's peers let hope for one.
     *
     * @throws StorageException {@code UNAVAILABLE} if they do not; or what the question has thrown
     */
    A answer() {
        return answer(Duration.ZERO);
    }

    /** The same, but a group that may be starting is given time: scripts start one and go on. */
    A answerAllowingStartup() {
        return answer(STARTUP_GRACE);
    }

    private A answer(Duration grace) {
        long startNanos = System.nanoTime();
        if (awaitDone(FAST_ANSWER)) {
            return result();
        }
        while (true) {
            PeerSurvey survey = surveys.current();
            var _ = CompletableFuture.anyOf(survey.over(), answer.handle((_, _) -> true)).join();
            peers = survey.peers();
            Optional<String> obstacle =
                    answer.isDone() ? Optional.empty() : MetadataGroup.obstacle(peers);
            boolean starting = System.nanoTime() - startNanos < grace.toNanos() && !stuck();
            if (obstacle.isPresent()
                    && !starting
                    && !awaitDone(FAST_ANSWER)) { // it may be on its way
                throw new StorageException(ErrorCode.UNAVAILABLE, obstacle.get());
            }
            if (awaitDone(PROBE_INTERVAL)) {
                return result();
            }
        }
    }

    private boolean stuck() {
        return peers.stream().anyMatch(peer -> STUCK.contains(peer.role()));
    }

    /** Whether there is a peer that may have it, and may do later what was asked. */
    boolean mayHaveArrived() {
        return peers.isEmpty() || peers.stream().anyMatch(peer -> LISTENING.contains(peer.role()));
    }

    private A result() {
        try {
            return answer.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException known ? known : e;
        }
    }
}
