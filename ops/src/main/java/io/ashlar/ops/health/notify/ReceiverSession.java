package io.ashlar.ops.health.notify;

import io.ashlar.common.config.Printable;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Backoff;
import io.ashlar.metadata.model.Delivery;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ReceiverRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one receiver for one term of a peer as the leader, or for its times without a leader. It
 * has at most one delivery in flight, and never waits for it. Used by one thread. Times are
 * nanoseconds of a monotonic clock.
 */
final class ReceiverSession {

    private static final int MAX_FAILURE_LENGTH = 200;

    private static final Logger LOG = LoggerFactory.getLogger(ReceiverSession.class);

    /** Starts a delivery. Cancelling the result ends it. */
    interface Dispatcher {
        Future<?> start(ReceiverSettings settings, Message message);
    }

    /** A delivery, and the state that its success leads to. */
    private record InFlight(Future<?> result, long since, Delivery onSuccess) {}

    private final Supplier<ReceiverSettings> settings;
    private final Dispatcher dispatcher;
    private final Announcements announcements;
    private final Backoff backoff = new Backoff(Duration.ofSeconds(10), Duration.ofMinutes(5));
    private Delivery delivery;
    private Optional<InFlight> inFlight = Optional.empty();
    private long retryAt;
    private long pingAt;

    /**
     * Continues from this state.
     *
     * @param settings reads the receiver's settings, or throws {@code StorageException}
     */
    ReceiverSession(
            Delivery delivery,
            Supplier<ReceiverSettings> settings,
            Dispatcher dispatcher,
            long now) {
        this.delivery = delivery;
        this.settings = settings;
        this.dispatcher = dispatcher;
        this.announcements = new Announcements(now);
        this.retryAt = now;
        this.pingAt = now;
    }

    /** Returns what the receiver has been told, which may be newer than its row. */
    Delivery delivery() {
        return delivery;
    }

    /** Collects the result of a delivery, and starts the next one if it is due. */
    void poll(ReceiverRow row, String cluster, Situation situation, long now) {
        inFlight.ifPresent(sent -> collect(row, sent, now));
        boolean watchdog = ReceiverSettings.isWatchdog(row);
        Optional<Announcements.Change> change =
                watchdog
                        ? Optional.empty()
                        : announcements.poll(
                                situation.forReceiver(row.name()), delivery.announced(), now);
        boolean testDue = row.testsRequested() > delivery.testsDone();
        if (inFlight.isPresent() || (!testDue && now - (watchdog ? pingAt : retryAt) < 0)) {
            return;
        }
        Delivery unchanged = new Delivery(delivery.announced(), "", row.testsRequested());
        if (testDue || watchdog) {
            start(Message.test(cluster, row.name()), unchanged, now);
        } else if (change.isPresent()) {
            Announcements.Change due = change.get();
            start(
                    Message.of(
                            cluster,
                            due.began(),
                            due.ended(),
                            due.open(),
                            due.announced().isEmpty()
                                    && situation.problems().stream()
                                            .allMatch(Situation::isReminder)),
                    new Delivery(due.announced(), "", row.testsRequested()),
                    now);
        } else if (delivery.undelivered()) {
            start(Message.reachableAgain(cluster, delivery.failure()), unchanged, now);
        }
    }

    /**
     * Like {@link #poll}, for the messages about the quorum. Tests, and the other problems, which
     * these messages list as open, are the leader's work.
     */
    void pollQuorum(ReceiverRow row, String cluster, Situation quorum, long now) {
        inFlight.ifPresent(sent -> collect(row, sent, now));
        announcements
                .poll(quorum, delivery.announced(), now)
                .filter(_ -> inFlight.isEmpty() && now - retryAt >= 0)
                .ifPresent(due -> {
                    List<Problem> open = new ArrayList<>(due.open());
                    row.delivery().announced().forEach(key -> open.add(Message.unseen(key)));
                    start(
                            Message.of(cluster, due.began(), due.ended(), open, false),
                            new Delivery(due.announced(), "", 0),
                            now);
                });
    }

    private void start(Message message, Delivery onSuccess, long now) {
        Future<?> result;
        try {
            ReceiverSettings known = settings.get();
            pingAt = now + Duration.ofSeconds(known.periodSeconds()).toNanos();
            result = dispatcher.start(known, message);
        } catch (StorageException e) {
            pingAt = now + Sender.TIMEOUT.toNanos();
            result = CompletableFuture.failedFuture(e);
        }
        inFlight = Optional.of(new InFlight(result, now, onSuccess));
    }

    private void collect(ReceiverRow row, InFlight sent, long now) {
        if (now - sent.since >= Sender.TIMEOUT.toNanos()) {
            sent.result.cancel(true);
        }
        switch (sent.result.state()) {
            case RUNNING -> {}
            case SUCCESS -> {
                inFlight = Optional.empty();
                delivery = sent.onSuccess;
                backoff.reset();
                retryAt = now;
            }
            case FAILED -> failed(row, sent, Reason.of(sent.result.exceptionNow()), now);
            case CANCELLED ->
                    failed(row, sent, "no answer within " + Sender.TIMEOUT.toSeconds() + " s", now);
        }
    }

    private void failed(ReceiverRow row, InFlight sent, String reason, long now) {
        String line = Printable.line(reason.strip().replaceAll("\\s+", " "));
        String failure =
                line.isEmpty()
                        ? "the delivery failed"
                        : line.codePoints()
                                .limit(MAX_FAILURE_LENGTH)
                                .mapToObj(Character::toString)
                                .collect(Collectors.joining());
        if (delivery.failure().isEmpty()) {
            LOG.warn("cannot notify {}: {}", row, failure);
        }
        inFlight = Optional.empty();
        // A repetition would reach only those recipients that have the message.
        boolean partial =
                sent.result.state() == Future.State.FAILED
                        && sent.result.exceptionNow() instanceof Sender.PartialDelivery;
        delivery =
                new Delivery(
                        (partial ? sent.onSuccess : delivery).announced(),
                        failure,
                        sent.onSuccess.testsDone());
        retryAt = partial ? now : now + backoff.next().toNanos();
        pingAt = retryAt - pingAt < 0 ? retryAt : pingAt;
    }

    /** Ends a delivery that is in flight. */
    void close() {
        inFlight.ifPresent(sent -> sent.result.cancel(true));
    }
}
