package io.ashlar.ops.health.cli;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AuditFilter;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.VolumeReference;
import io.ashlar.ops.cli.session.OutputFormat;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cluster.EventHistory;
import io.ashlar.ops.cluster.EventsReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar events}: prints the cluster's event log, and optionally polls for new events. */
@Command(name = "events", description = "Shows the cluster's event log.")
public final class EventsCommand implements Runnable {

    private static final int PAGE = 1000;
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Session session;

    @Option(names = "--follow", description = "Keeps printing new events until interrupted.")
    private boolean follow;

    @Option(
            names = "--volume",
            paramLabel = "NAME",
            description = "Shows only events about this volume.")
    private Optional<String> volume = Optional.empty();

    @Option(
            names = "--server",
            paramLabel = "NAME",
            description = "Shows only events about this server.")
    private Optional<String> server = Optional.empty();

    @Option(
            names = "--actor",
            paramLabel = "NAME",
            description = "Shows only events that this user, token or role caused.")
    private String actor = "";

    @Option(
            names = "--last",
            paramLabel = "N",
            defaultValue = "100",
            description = "Shows the newest N events (default: ${DEFAULT-VALUE}).")
    private int last;

    @Option(
            names = "--json",
            description = "The same as '-o json'. With --follow, prints one object per line.")
    void json(boolean yes) {
        session.format(yes ? OutputFormat.JSON : session.format());
    }

    public EventsCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {

        List<NewsRow> rows = new ArrayList<>();
        long next = readNewest(rows);
        List<NewsRow> newest = rows.subList(Math.max(0, rows.size() - last), rows.size());
        if (follow) {
            follow(next, newest);
        } else {
            session.print(EventsReport.of(newest));
        }
    }

    /** Reads the whole history only if the newest events include too few matching ones. */
    private long readNewest(List<NewsRow> rows) {
        long end = session.ask(new Query.ReadNews(-1, 1), Answer.News.class).next();
        if (end - last > 1) {
            long next = read(end - last, rows);
            if (rows.size() >= last) {
                return next;
            }
            rows.clear();
        }
        return read(1, rows);
    }

    /** Polls for events until standard output is closed. */
    private void follow(long from, List<NewsRow> first) {
        List<NewsRow> rows = new ArrayList<>(first);
        long next = from;
        while (rows.stream().map(EventsReport.Event::of).allMatch(session::printLine)) {
            LockSupport.parkNanos(POLL_NANOS);
            rows.clear();
            // A later poll returns the events that are missed while the group is unavailable.
            long start = next;
            next =
                    StorageException.unless(ErrorCode.UNAVAILABLE, () -> read(start, rows))
                            .orElse(start);
        }
    }

    /**
     * Adds all matching events from {@code from} on to {@code rows}, and returns the next position.
     */
    private long read(long from, List<NewsRow> rows) {
        long next = from;
        while (true) {
            Answer.News page = EventHistory.read(session, next, PAGE);
            page.rows().stream().filter(this::isWanted).forEach(rows::add);
            if (page.rows().size() < PAGE) {
                return page.next();
            }
            next = page.next();
        }
    }

    private boolean isWanted(NewsRow row) {
        return AuditFilter.selectsActor(actor, row.actor())
                && volume.map(text ->
                                VolumeReference.parse(text).map(VolumeReference::name).orElse(text))
                        .filter(name -> !name.equals(row.volume()))
                        .isEmpty()
                && server.filter(name -> !List.of(row.server(), row.other()).contains(name))
                        .isEmpty();
    }
}
