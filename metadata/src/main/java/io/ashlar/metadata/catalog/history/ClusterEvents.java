package io.ashlar.metadata.catalog.history;

import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Builds the rows of cluster events. {@code Chronicle} gives each its number and its time. */
public final class ClusterEvents {
    private ClusterEvents() {}

    /** {@link NewsKind} lists the fields that each kind uses. */
    public static NewsRow row(
            NewsKind kind, String volume, String server, String other, long count, String text) {
        return new NewsRow(0, 0, kind, volume, server, other, count, text);
    }

    public static NewsRow ofDevice(NewsKind kind, DeviceRow device, long count, String text) {
        return row(kind, "", device.server().name(), device.path(), count, text);
    }

    /** Records a row, if there is one, that was built before the event is applied. */
    public static Supplier<List<NewsRow>> known(Optional<NewsRow> row) {
        return () -> row.stream().toList();
    }
}
