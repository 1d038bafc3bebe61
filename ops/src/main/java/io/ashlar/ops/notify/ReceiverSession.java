package io.ashlar.ops.notify;

import io.ashlar.common.config.Printable;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Backoff;
import io.ashlar.metadata.model.Delivery;
import io.ashlar.metadata.model.ReceiverRow;
import java.time.Duration;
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

    /** The limit for a whole delivery, against a receiver that answers ever so slowly. */
    static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(20);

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
        boolean watchdog = row.kind().equals(ReceiverSettings.Kind.WATCHDOG.id());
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
                    Message.of(cluster, due.began(), due.ended(), due.open()),
                    new Delivery(due.announced(), "", row.testsRequested()),
                    now);
        } else if (!delivery.failure().isEmpty()) {
            start(Message.reachableAgain(cluster, delivery.failure()), unchanged, now);
        }
    }

    private void start(Message message, Delivery onSuccess, long now) {
        Future<?> result;
        try {
            ReceiverSettings known = settings.get();
            pingAt = now + Duration.ofSeconds(known.periodSeconds()).toNanos();
            result = dispatcher.start(known, message);
        } catch (StorageException e) {
            pingAt = now + DELIVERY_TIMEOUT.toNanos();
            result = CompletableFuture.failedFuture(e);
        }
        inFlight = Optional.of(new InFlight(result, now, onSuccess));
    }

    private void collect(ReceiverRow row, InFlight sent, long now) {
        if (now - sent.since >= DELIVERY_TIMEOUT.toNanos()) {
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
                    failed(
                            row,
                            sent,
                            "no answer within " + DELIVERY_TIMEOUT.toSeconds() + " s",
                            now);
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
        delivery = new Delivery(delivery.announced(), failure, sent.onSuccess.testsDone());
        retryAt = now + backoff.next().toNanos();
    }

    /** Ends a delivery that is in flight. */
    void close() {
        inFlight.ifPresent(sent -> sent.result.cancel(true));
    }
}
