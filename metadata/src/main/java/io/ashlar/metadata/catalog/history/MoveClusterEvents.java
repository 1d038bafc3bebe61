package io.ashlar.metadata.catalog.history;

import static io.ashlar.metadata.catalog.history.ClusterEvents.known;
import static io.ashlar.metadata.catalog.history.ClusterEvents.ofDevice;
import static io.ashlar.metadata.catalog.history.ClusterEvents.row;

import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.function.Supplier;

/**
 * Derives the cluster events for moves of mirrors and for draining devices, as part of {@code
 * Chronicle}.
 */
public final class MoveClusterEvents {

    private MoveClusterEvents() {}

    /** Records whether a change of an extent's mirrors completes or cancels its move. */
    public static Supplier<List<NewsRow>> ended(TablesView tables, Event.MirrorsPlanned e) {
        return known(
                tables.extents()
                        .get(e.extent())
                        .filter(row ->
                                row.move().isPresent()
                                        && !row.move()
                                                .get()
                                                .continuesWith(e.mirrors(), e.retiring()))
                        .map(row -> ended(tables, row, e.mirrors())));
    }

    private static NewsRow ended(TablesView tables, ExtentRow row, List<MirrorId> remaining) {
        MirrorMove move = row.move().orElseThrow();
        DeviceRow source = Views.device(tables, move.from());
        DeviceRow target = Views.device(tables, move.to());
        boolean completed = remaining.contains(move.to()) && !remaining.contains(move.from());
        return row(
                completed ? NewsKind.MIRROR_MOVED : NewsKind.MOVE_CANCELLED,
                Views.name(tables, row.volume()),
                target.server().name(),
                target.path(),
                row.index(),
                source.server() + ":" + source.path());
    }

    public static Supplier<List<NewsRow>> draining(TablesView tables, Event.DeviceDraining e) {
        NewsKind kind = e.draining() ? NewsKind.DEVICE_DRAINING : NewsKind.DEVICE_UNDRAINED;
        return known(
                tables.devices()
                        .get(e.device())
                        .filter(row -> row.draining() != e.draining())
                        .map(row -> ofDevice(kind, row, 0, "")));
    }

    /**
     * Whether a mirror joins or leaves the in-sync set as a normal step of a move, which gets no
     * event of its own.
     */
    public static boolean isStep(ExtentRow before, ExtentRow after, MirrorId mirror) {
        return before.move()
                .filter(move ->
                        after.inSync().contains(move.to())
                                && (mirror.equals(move.from()) || mirror.equals(move.to())))
                .isPresent();
    }
}
