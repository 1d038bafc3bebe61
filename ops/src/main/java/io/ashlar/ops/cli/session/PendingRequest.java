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
 * Runs a request to the metadata group on a separate thread. If the answer is slow, the calling
 * thread probes the metadata peers. If their states show that the group cannot answer, it stops
 * waiting and reports the reason.
 */
final class PendingRequest<A> {

    /** Most answers arrive within this time, also a new process's first, and need no probe. */
    private static final Duration FAST_ANSWER = Duration.ofSeconds(1);

    private static final Duration ANSWER_IN_FLIGHT = Duration.ofMillis(200);

    /**
     * The delay between probes. They are repeated because a group that looked healthy may just have
     * lost its majority.
     */
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

    /**
     * States in which a peer may have received the request. A frozen peer's kernel still buffers
     * it.
     */
    private static final Set<PeerState.Role> LISTENING =
            EnumSet.of(
                    PeerState.Role.LEADER,
                    PeerState.Role.FOLLOWER,
                    PeerState.Role.BUSY,
                    PeerState.Role.SILENT);

    /** How long an unreachable group is assumed to be starting. */
    private static final Duration STARTUP_GRACE = Duration.ofSeconds(10);

    /** States of a peer that runs but cannot serve, so waiting for its start-up is pointless. */
    private static final Set<PeerState.Role> STUCK =
            EnumSet.of(PeerState.Role.SILENT, PeerState.Role.REFUSING);

    private final CompletableFuture<A> answer;

    private final PeerProbes surveys;

    /** The result of the latest probe; empty before the first. */
    private List<PeerState> peers = List.of();

    /**
     * Sends the request.
     *
     * @param surveys probes the peers, repeatedly, while the answer is slow
     */
    PendingRequest(PeerProbes surveys, Supplier<A> ask) {
        this.surveys = surveys;
        answer =
                CompletableFuture.supplyAsync(
                        ask, task -> Thread.ofPlatform().daemon().name("question").start(task));
    }

    /** Waits up to {@code timeout} for an answer or a failure, and returns whether there is one. */
    boolean awaitDone(Duration timeout) {
        return answer.handle((_, _) -> true)
                .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    /**
     * Waits for the answer, and rethrows the request's own failure.
     *
     * @throws StorageException {@code UNAVAILABLE} if the peers' states rule out an answer
     */
    A answer() {
        return answer(Duration.ZERO);
    }

    /**
     * Like {@link #answer()}, but gives an unreachable group time to start. Scripts often send a
     * command right after starting the peers.
     */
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
            if (obstacle.isPresent() && !starting && !awaitDone(ANSWER_IN_FLIGHT)) {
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

    /** Returns whether a peer may have received the request, and so may still apply it. */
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
