package io.ashlar.ops.health;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import java.util.List;
import java.util.Optional;

/** A list of recent cluster events, used to find out when a problem began. */
public record History(List<NewsRow> news) {

    /** The number of recent events that are searched for start times. */
    private static final int RECENT_EVENTS = 1000;

    /** Copies the list. */
    public History {
        news = List.copyOf(news);
    }

    /** Reads the recent events. A refusal only costs the start times. */
    static History ask(MetadataClient metadata) {
        return new History(
                metadata.ask(new Query.ReadNews(-RECENT_EVENTS, RECENT_EVENTS))
                                instanceof Answer.News news
                        ? news.rows()
                        : List.of());
    }

    /** When a cause began, in ms since 1970. */
    Optional<Long> since(Cause cause, String volume, ClusterTables cluster) {
        return switch (cause) {
            case Cause.ServerGone(ServerId server) -> last(NewsKind.SERVER_GONE, server, "", "");
            case Cause.DeviceFailed(ServerId server, var device) ->
                    last(NewsKind.DEVICE_FAILED, server, cluster.path(device), "");
            case Cause.DeviceSlow(ServerId server, var device) ->
                    last(NewsKind.DEVICE_SLOW, server, cluster.path(device), "");
            case Cause.KeptOut(ServerId server, _) ->
                    last(NewsKind.MIRROR_LEFT, server, "", volume);
            case Cause.Behind(ServerId server) -> last(NewsKind.MIRROR_LEFT, server, "", volume);
            case Cause.RolledBack(ServerId server) ->
                    last(NewsKind.DEVICE_ROLLED_BACK, server, "", "");
            case Cause.Leaving(ServerId server) -> last(NewsKind.SERVER_DRAINING, server, "", "");
            case Cause.NoPlace(),
                    Cause.Suspect(_),
                    Cause.Damaged(_),
                    Cause.CutOff(_),
                    Cause.DeviceHung(_),
                    Cause.OfVolume(_, _, _),
                    Cause.DeviceFull(_, _),
                    Cause.Locked(_),
                    Cause.TooFewCopies() ->
                    Optional.empty();
        };
    }

    /** The time of the newest matching event. An empty string matches any value. */
    private Optional<Long> last(NewsKind kind, ServerId server, String other, String volume) {
        return news.reversed().stream()
                .filter(row -> row.kind() == kind && row.server().equals(server.name()))
                .filter(row -> other.isEmpty() || row.other().equals(other))
                .filter(row -> volume.isEmpty() || row.volume().equals(volume))
                .map(NewsRow::atMillis)
                .findFirst();
    }
}
