package io.ashlar.ops.health.api;

import io.ashlar.ops.api.http.Responder;
import io.ashlar.ops.api.route.Bodies;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.TokenClient.Events;
import io.ashlar.ops.cluster.EventsReport.Event;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * Sends the cluster's events to one client, as server-sent events. The client always has an id from
 * which to resume, and is told if the event log has dropped its next event. The request's thread
 * runs it.
 */
final class EventStream {

    private static final int EVENTS_PER_POLL = 1000;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** An idle stream repeats its position after this many polls, so that proxies keep it open. */
    private static final int POLLS_PER_POSITION = 10;

    private final Call call;
    private final Function<Events, List<Event>> selection;

    /** The volume that the client follows; empty for all. */
    private final String volume;

    /** The number of the last event that was sent or filtered out; 0 starts at the oldest. */
    private long position;

    /**
     * A stream that resumes reads nothing yet: EventSource does not reconnect after an error
     * status.
     */
    EventStream(
            Call call,
            Function<Events, List<Event>> selection,
            String volume,
            Optional<Long> after) {
        this.volume = volume;
        this.call = call;
        this.selection = selection;
        position = after.orElseGet(this::newest);
    }

    private long newest() {
        return read(-1).next() - 1;
    }

    private Events read(long from) {
        return call.cluster().events(from, EVENTS_PER_POLL);
    }

    /** Sends events until the client leaves or its token ends. */
    void follow(Responder out) {
        // A number beyond the newest is from an event log that has been replaced.
        Events unsent = read(Math.min(position, newest()) + 1);
        for (int polls = 0; call.isTokenValid(); polls++) {
            StringBuilder text = new StringBuilder();
            gap(unsent).ifPresent(event -> text.append(encode(event)));
            selection.apply(unsent).forEach(event -> text.append(encode(event)));
            position = unsent.next() - 1;
            if (text.isEmpty() && polls % POLLS_PER_POSITION == 0) {
                text.append(":\nid: ").append(position).append("\n\n");
            }
            if (!out.write(text.toString())) {
                return;
            }
            if (unsent.read() < EVENTS_PER_POLL) {
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
            unsent = read(position + 1);
        }
    }

    /** Returns an event that reports a gap, if the unsent events do not follow the position. */
    private Optional<Event> gap(Events unsent) {
        long previous = unsent.next() - unsent.read() - 1;
        if (position == 0 || position == previous) {
            return Optional.empty();
        }
        String now = Instant.now().truncatedTo(ChronoUnit.MILLIS).toString();
        String message =
                "the event log cannot resume after event %d; the stream continues after event %d"
                        .formatted(position, previous);
        return Optional.of(new Event(previous, now, "events-lost", volume, "", message, ""));
    }

    private static String encode(Event event) {
        return "id: " + event.number() + "\ndata: " + Bodies.write(event) + "\n\n";
    }
}
