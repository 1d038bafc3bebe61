package io.ashlar.ops.health.api;

import static io.ashlar.ops.api.route.Access.READ;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.AuditFilter;
import io.ashlar.ops.api.http.Responder;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.ListFilters;
import io.ashlar.ops.api.route.Page;
import io.ashlar.ops.api.route.Paging;
import io.ashlar.ops.api.route.Parameter;
import io.ashlar.ops.api.route.Route;
import io.ashlar.ops.api.route.TokenClient.Events;
import io.ashlar.ops.cluster.EventsReport.Event;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** The routes that read the cluster's event log, in pages or as a stream. */
public final class EventRoutes {

    private static final int READ_AT_ONCE = 1000;

    private static final Parameter VOLUME =
            Parameter.text("volume", "Shows only events about this volume.");
    private static final Parameter ACTOR =
            Parameter.text("actor", "Shows only events that this user, token or role caused.");
    private static final Parameter AFTER =
            Parameter.text(
                    "after",
                    "Starts after the event with this number, as the header `Last-Event-ID` does. By default, only new events are sent.");

    private EventRoutes() {}

    public static List<Route> routes() {
        return List.of(
                Route.of(
                                "GET /v1/events",
                                "listEvents",
                                READ,
                                "Lists the cluster's recent events, oldest first.")
                        .with(VOLUME, ACTOR, ListFilters.NEWEST_FIRST)
                        .lists(Event.class, EventRoutes::list),
                Route.of(
                                "GET /v1/events/stream",
                                "streamEvents",
                                READ,
                                "Sends events as they occur, as server-sent events. Each has its number as `id`, and an Event as `data`.")
                        .with(VOLUME, ACTOR, AFTER)
                        .streams(EventRoutes::open));
    }

    private static Function<Events, List<Event>> selection(Call call) {
        Optional<String> volume = call.text(VOLUME).map(call::volume);
        String actor = call.text(ACTOR).orElse("");
        return events ->
                events.rows().stream()
                        .filter(row -> volume.stream().allMatch(row.volume()::equals))
                        .filter(row -> AuditFilter.selectsActor(actor, row.actor()))
                        .map(Event::of)
                        .toList();
    }

    /** Reads backwards until the page is full, or the log ends. */
    private static Page<Event> newestFirst(Call call) {
        Function<Events, List<Event>> selection = selection(call);
        int limit = call.paging().limit();
        long end = call.cluster().events(-1, 1).next();
        end = call.paging().after().isEmpty() ? end : Math.min(end, call.paging().afterNumber());
        TreeMap<Long, Event> found = new TreeMap<>();
        for (int count = limit + 1; end > 1 && found.size() <= limit; count = READ_AT_ONCE) {
            long from = Math.max(1, end - count);
            Events events = call.cluster().events(from, count);
            for (Event event : selection.apply(events)) {
                if (event.number() < end) {
                    found.put(event.number(), event);
                }
            }
            end = events.read() == 0 || events.next() - events.read() > from ? 0 : from;
        }
        List<Event> page = found.descendingMap().values().stream().limit(limit).toList();
        return Paging.page(page, found.size() > limit ? Paging.key(page.getLast().number()) : "");
    }

    private static Page<Event> list(Call call) {
        if (call.flag(ListFilters.NEWEST_FIRST)) {
            return newestFirst(call);
        }
        // One event more than the page holds is enough, unless some are filtered out.
        int enough = call.paging().limit() + 1;
        Page<Event> page = list(call, enough);
        return page.items().size() < call.paging().limit() && page.next().isPresent()
                ? list(call, READ_AT_ONCE)
                : page;
    }

    /** Returns the page that can be filled from the next {@code count} events. */
    private static Page<Event> list(Call call, int count) {
        Paging paging = call.paging();
        Function<Events, List<Event>> selection = selection(call);
        Events events = call.cluster().eventHistory(paging.afterNumber() + 1, count);
        Page<Event> page = paging.of(selection.apply(events), event -> Paging.key(event.number()));
        return page.next().isEmpty() && events.read() == count
                ? Paging.page(page.items(), Paging.key(events.next() - 1))
                : page;
    }

    private static Consumer<Responder> open(Call call) {
        Function<Events, List<Event>> selection = selection(call);
        Optional<String> after = call.header("Last-Event-ID").or(() -> call.text(AFTER));
        if (after.filter(number -> !number.matches("\\d{1,18}")).isPresent()) {
            throw new StorageException(
                    ErrorCode.INVALID, "'after' and Last-Event-ID must be an event's number");
        }
        return new EventStream(
                        call, selection, call.text(VOLUME).orElse(""), after.map(Long::parseLong))
                ::follow;
    }
}
