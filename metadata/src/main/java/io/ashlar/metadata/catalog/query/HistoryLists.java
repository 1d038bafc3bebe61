package io.ashlar.metadata.catalog.query;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Answer.History.Point;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.HistoryRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.HistoryRow;
import io.ashlar.metadata.model.LoadSum;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** Answers the query for the past load of the cluster, a server or a volume. */
public final class HistoryLists {

    /** Growth within a shorter time says too little. */
    private static final Duration MIN_TREND = Duration.ofHours(1);

    /** No growth is derived from a series that has ended this many intervals ago. */
    private static final int STALE_INTERVALS = 4;

    private HistoryLists() {}

    public static Answer answer(TablesView tables, LeaderView leader, Query.ShowHistory q) {
        q.server()
                .filter(_ -> q.volume().isEmpty())
                .ifPresent(server -> Views.server(tables, server));
        long now = leader.clockMillis();
        long step = q.period().intervalMillis();
        List<Point> points = new ArrayList<>();
        for (long at = q.period().start(now) - q.period().lengthMillis() + step;
                at <= now;
                at += step) {
            HistoryRule.row(tables, q.period(), at)
                    .flatMap(row ->
                            load(row, q)
                                    .map(load -> new Point(row.startMillis(), row.samples(), load)))
                    .ifPresent(points::add);
        }
        List<Point> measured =
                points.stream().filter(point -> point.load().space().isPresent()).toList();
        boolean current =
                !measured.isEmpty()
                        && now - measured.getLast().startMillis() < STALE_INTERVALS * step;
        return new Answer.History(points, now, current ? growthPerDay(measured) : Optional.empty());
    }

    private static Optional<LoadSum> load(HistoryRow row, Query.ShowHistory q) {
        if (q.volume().isPresent()) {
            return row.of(q.volume().get());
        }
        return q.server().isPresent()
                ? q.server().map(row.servers()::get)
                : Optional.of(row.total());
    }

    /** Compares the medians of the first and the last third, which a short outage does not move. */
    private static Optional<Long> growthPerDay(List<Point> points) {
        int third = points.size() / 3;
        if (third == 0) {
            return Optional.empty();
        }
        ToLongFunction<ToLongFunction<Point>> change =
                value ->
                        median(points.reversed().subList(0, third), value)
                                - median(points.subList(0, third), value);
        long millis = change.applyAsLong(Point::startMillis);
        double bytes = change.applyAsLong(point -> point.load().space().orElseThrow().usedBytes());
        return millis < MIN_TREND.toMillis()
                ? Optional.empty()
                : Optional.of(Math.round(bytes * Duration.ofDays(1).toMillis() / millis));
    }

    private static long median(List<Point> points, ToLongFunction<Point> value) {
        return points.stream().mapToLong(value).sorted().toArray()[points.size() / 2];
    }
}
