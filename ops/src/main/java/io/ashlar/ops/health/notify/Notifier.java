package io.ashlar.ops.health.notify;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.crypt.SealingKey;
import io.ashlar.common.error.Reason;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.LocalPeer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.model.Delivery;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ReceiverRow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the notifications of one metadata peer. As the leader it reports the cluster's problems,
 * and records each delivery in the tables. Without a leader it reports that, and records that in
 * its own directory. Used by one thread. Times are nanoseconds of a monotonic clock.
 */
public final class Notifier {

    /** The time between the searches for problems, which cost as much as {@code ashlar status}. */
    private static final Duration SEARCH_INTERVAL = Announcements.SETTLE.dividedBy(5);

    private static final Duration POLL = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(Notifier.class);

    private final String peerId;
    private final Path directory;
    private final LocalPeer peer;
    private final Supplier<Optional<SealingKey>> key;
    private final ReceiverSession.Dispatcher dispatcher;
    private final Map<UUID, ReceiverSession> asLeader = new HashMap<>();
    private final Map<UUID, ReceiverSession> aboutQuorum = new HashMap<>();
    private Situation situation = Situation.CALM;
    private OptionalLong searchedAt = OptionalLong.empty();
    private PeerMemory memory;
    private boolean hasSeenLeader;

    /** Creates a notifier that does nothing but in {@link #poll}. */
    public Notifier(
            String peerId, Path directory, LocalPeer peer, Supplier<Optional<SealingKey>> key) {
        this(
                peerId,
                directory,
                peer,
                key,
                (settings, message) -> dispatch(settings, message, () -> {}));
    }

    Notifier(
            String peerId,
            Path directory,
            LocalPeer peer,
            Supplier<Optional<SealingKey>> key,
            ReceiverSession.Dispatcher dispatcher) {
        this.peerId = peerId;
        this.directory = directory;
        this.memory = PeerMemory.read(directory);
        this.peer = peer;
        this.key = key;
        this.dispatcher = dispatcher;
    }

    /** Starts a thread that polls a notifier, and returns the action that stops it. */
    public static Runnable start(
            String peerId, Path directory, LocalPeer peer, Optional<TlsFiles> tls) {
        Semaphore wakeUps = new Semaphore(0);
        // A delivery is recorded at once, because a new leader repeats one that was not.
        Notifier notifier =
                new Notifier(
                        peerId,
                        directory,
                        peer,
                        () -> tls.map(TlsFiles::directory).flatMap(SealingKey::in),
                        (settings, message) -> dispatch(settings, message, wakeUps::release));
        ExecutorService thread =
                Executors.newSingleThreadExecutor(
                        Thread.ofPlatform().daemon().name(peerId + "-notifier").factory());
        thread.execute(() -> notifier.pollUntilInterrupted(wakeUps));
        return () -> {
            thread.shutdownNow();
            thread.close();
        };
    }

    /** Interrupting a virtual thread also closes the socket on which it waits. */
    private static Future<?> dispatch(ReceiverSettings settings, Message message, Runnable then) {
        FutureTask<Message> delivery =
                new FutureTask<>(() -> {
                    Sender.of(settings).send(message);
                    return message;
                });
        Thread.ofVirtual()
                .name("notification")
                .start(() -> {
                    delivery.run();
                    then.run();
                });
        return delivery;
    }

    private void pollUntilInterrupted(Semaphore wakeUps) {
        try {
            while (true) {
                boolean _ = wakeUps.tryAcquire(POLL.toNanos(), TimeUnit.NANOSECONDS);
                pollSafely();
            }
        } catch (InterruptedException _) {
            retain(asLeader, List.of());
            retain(aboutQuorum, List.of());
        }
    }

    private void pollSafely() {
        try {
            poll(System.nanoTime());
        } catch (RuntimeException | OutOfMemoryError e) { // either would end the polling
            LOG.warn("{}: cannot send notifications: {}", peerId, Reason.of(e));
        }
    }

    /** Starts the deliveries that are due, and records those that have ended. It does not block. */
    public void poll(long now) {
        boolean leads = peer.leads(); // first, so that the rows have all earlier deliveries
        boolean knowsLeader = peer.knowsLeader();
        hasSeenLeader |= knowsLeader;
        List<ReceiverRow> rows =
                hasSeenLeader || memory.equals(PeerMemory.NONE)
                        ? peer.receivers()
                        : memory.receivers();
        retain(asLeader, leads ? rows : List.of());
        retain(aboutQuorum, rows);
        if (rows.isEmpty()) {
            remember(PeerMemory.NONE);
            return;
        }
        String cluster =
                rows.equals(memory.receivers())
                        ? memory.cluster()
                        : read(new Query.ShowStatus(true), Answer.Status.class)
                                .cluster()
                                .toString();
        // A leader elsewhere reports this peer, unless it was removed.
        boolean quorum = knowsLeader || peer.isLeftOut();
        Set<UUID> told = new HashSet<>();
        for (ReceiverRow row : rows) {
            // A watchdog notices a lost quorum by the absence of the leader's pings.
            if (!ReceiverSettings.isWatchdog(row) && reportQuorum(row, cluster, quorum, now)) {
                told.add(row.id());
            }
        }
        remember(new PeerMemory(cluster, rows, told));
        if (leads) {
            reportProblems(rows, cluster, now);
        } else {
            searchedAt = OptionalLong.empty();
        }
    }

    private void remember(PeerMemory next) {
        if (!next.equals(memory)) {
            memory = next;
            next.write(directory);
        }
    }

    private void reportProblems(List<ReceiverRow> rows, String cluster, long now) {
        if (!rows.stream().allMatch(ReceiverSettings::isWatchdog)
                && (searchedAt.isEmpty()
                        || now - searchedAt.getAsLong() >= SEARCH_INTERVAL.toNanos())) {
            situation = search();
            searchedAt = OptionalLong.of(now);
        }
        for (ReceiverRow row : rows) {
            ReceiverSession session =
                    asLeader.computeIfAbsent(row.id(), _ -> session(row, row.delivery(), now));
            session.poll(row, cluster, situation, now);
            if (!session.delivery().equals(row.delivery())) {
                peer.propose(new Command.RecordDelivery(row.name(), row.id(), session.delivery()));
            }
        }
    }

    /** Returns whether the receiver now believes that this peer has no leader. */
    private boolean reportQuorum(ReceiverRow row, String cluster, boolean quorum, long now) {
        List<Delivery.Announced> told =
                memory.toldOfQuorum().contains(row.id())
                        ? List.of(new Delivery.Announced(Situation.NO_QUORUM, peerId))
                        : List.of();
        ReceiverSession session =
                aboutQuorum.computeIfAbsent(
                        row.id(), _ -> session(row, new Delivery(told, "", 0), now));
        session.pollQuorum(
                row, cluster, quorum ? Situation.CALM : Situation.withoutLeader(peerId), now);
        return !session.delivery().announced().isEmpty();
    }

    private ReceiverSession session(ReceiverRow row, Delivery delivery, long now) {
        return new ReceiverSession(delivery, () -> ReceiverSettings.of(row, key), dispatcher, now);
    }

    private static void retain(Map<UUID, ReceiverSession> sessions, List<ReceiverRow> rows) {
        for (UUID id : List.copyOf(sessions.keySet())) {
            if (rows.stream().noneMatch(row -> row.id().equals(id))) {
                Objects.requireNonNull(sessions.remove(id)).close();
            }
        }
    }

    private Situation search() {
        List<Problem> ofDrains =
                peer.read(new Query.ShowBalance(false)) instanceof Answer.Balance balance
                        ? balance.problems()
                        : List.of();
        return Situation.of(
                read(new Query.ShowStatus(), Answer.Status.class),
                read(new Query.ListServers(), Answer.Servers.class),
                ofDrains);
    }

    private <A extends Answer> A read(Query query, Class<A> expected) {
        return Rejections.expect(peer.read(query), expected);
    }
}
