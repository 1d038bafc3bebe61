package io.ashlar.ops.health.api;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.HistoryPeriod;
import io.ashlar.metadata.model.LoadSum;
import io.ashlar.ops.api.route.Access;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.Parameter;
import io.ashlar.ops.api.route.Route;
import io.ashlar.ops.report.TextForm;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The routes that show the past load and space. */
public final class HistoryRoutes {

    private static final Parameter PERIOD = Parameter.text("period", "day (the default) or month.");
    private static final Parameter SERVER = Parameter.text("server", "Only this server.");

    record History(
            @TextForm(time = true) String from,
            @TextForm(time = true) String until,
            long intervalSeconds,
            @JsonPropertyDescription("Oldest first. An interval without samples is missing.")
                    List<HistoryPoint> points,
            @JsonPropertyDescription("Of the used space, if there are enough recent samples.")
                    Optional<Long> growthBytesPerDay,
            @JsonPropertyDescription(
                            "When no space is left at that growth, if that is within ten years.")
                    @TextForm(time = true)
                    Optional<String> full) {}

    record HistoryPoint(
            @JsonPropertyDescription("The interval's start. The rates are its means per second.")
                    @TextForm(time = true)
                    String time,
            double reads,
            double writes,
            long readBytes,
            long writtenBytes,
            @JsonPropertyDescription("The mean latency, if there were requests.")
                    Optional<Double> waitMillis,
            @JsonPropertyDescription(
                            "On the devices of the servers that reported; for a volume, its data without snapshots.")
                    Optional<Long> usedBytes,
            @JsonPropertyDescription("The most that can be used.") Optional<Long> usableBytes) {

        static HistoryPoint of(Answer.History.Point point) {
            LoadSum load = point.load();
            return new HistoryPoint(
                    Instant.ofEpochMilli(point.startMillis()).toString(),
                    (double) load.reads() / point.samples(),
                    (double) load.writes() / point.samples(),
                    load.readBytes() / point.samples(),
                    load.writtenBytes() / point.samples(),
                    Optional.of(load.requests())
                            .filter(requests -> requests > 0)
                            .map(requests -> load.waitMicros() / 1000.0 / requests),
                    load.space().map(LoadSum.Space::usedBytes),
                    load.space().map(LoadSum.Space::usableBytes));
        }
    }

    private HistoryRoutes() {}

    public static List<Route> routes() {
        return List.of(
                Route.of(
                                "GET /v1/history",
                                "getHistory",
                                Access.READ_CLUSTER,
                                "Shows the past client I/O and space of the cluster or a server.")
                        .with(PERIOD, SERVER)
                        .answers(
                                200,
                                History.class,
                                call ->
                                        history(
                                                call,
                                                call.text(SERVER)
                                                        .map(name ->
                                                                new ServerId(
                                                                        Call.name("server", name))),
                                                Optional.empty())),
                Route.of(
                                "GET /v1/volumes/{volume}/history",
                                "getVolumeHistory",
                                Access.READ,
                                "Shows the past client I/O and data of a volume.")
                        .with(PERIOD)
                        .answers(
                                200,
                                History.class,
                                call ->
                                        history(
                                                call,
                                                Optional.empty(),
                                                Optional.of(
                                                        call.cluster()
                                                                .volume(call.volume())
                                                                .volume()
                                                                .id()))));
    }

    private static History history(
            Call call, Optional<ServerId> server, Optional<VolumeId> volume) {
        HistoryPeriod period =
                switch (call.text(PERIOD).orElse("day")) {
                    case "day" -> HistoryPeriod.DAY;
                    case "month" -> HistoryPeriod.MONTH;
                    default ->
                            throw new StorageException(
                                    ErrorCode.INVALID, "parameter 'period' must be day or month");
                };
        Answer.History found =
                call.cluster()
                        .ask(new Query.ShowHistory(period, server, volume), Answer.History.class);
        Instant now = Instant.ofEpochMilli(found.nowMillis());
        return new History(
                now.minusMillis(period.lengthMillis()).toString(),
                now.toString(),
                period.intervalMillis() / 1000,
                found.points().stream().map(HistoryPoint::of).toList(),
                found.growthBytesPerDay(),
                found.fullMillis().map(Instant::ofEpochMilli).map(Instant::toString));
    }
}
