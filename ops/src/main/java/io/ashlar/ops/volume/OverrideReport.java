package io.ashlar.ops.volume;

import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The preview or result of {@code ashlar volume override}, which promotes a stale mirror into an
 * extent's in-sync set. Its text describes which writes may be lost.
 *
 * @param volume the volume's name
 * @param extent the extent's id
 * @param index the extent's index in the volume
 * @param mirror the id of the promoted mirror
 * @param done whether the override was applied; otherwise nothing was changed
 * @param mirrors all mirrors of the extent
 */
public record OverrideReport(
        String volume, long extent, int index, long mirror, boolean done, List<Mirror> mirrors)
        implements Report {

    /**
     * A mirror of the extent before the override.
     *
     * @param device the path of the mirror's device on its server
     * @param goesOn whether the mirror is in sync after the override
     */
    public record Mirror(
            long id,
            String server,
            ServerState serverState,
            String device,
            DeviceState deviceState,
            boolean inSync,
            boolean goesOn) {

        boolean abandoned() {
            return inSync && !goesOn;
        }

        private String then() {
            return goesOn ? "kept" : inSync ? "abandoned" : "resynced";
        }
    }

    @Override
    public String text() {
        TextTable table =
                new TextTable("MIRROR", "SERVER", "STATE", "DEVICE", "STATE", "IN SYNC", "THEN");
        for (Mirror m : mirrors) {
            table.row(
                    m.id,
                    m.server,
                    m.serverState.name().toLowerCase(Locale.ROOT),
                    m.device,
                    m.deviceState.name().toLowerCase(Locale.ROOT),
                    m.inSync ? "yes" : "no",
                    m.then());
        }
        return """
        volume %s, extent %d (index %d)
        %s

        %s\
        """
                .formatted(volume, extent, index, table, done ? whatWasDone() : whatIsLost());
    }

    private String abandoned() {
        return mirrors.stream()
                .filter(Mirror::abandoned)
                .map(m -> "mirror %d on %s".formatted(m.id, m.server))
                .collect(Collectors.joining(", "));
    }

    private String whatIsLost() {
        return """
        Only %s may hold the last acknowledged writes, flushed ones too.
        Any of those writes that mirror %d lacks will be lost. If its resync was interrupted, its
        blocks are from different points in time. To count the stale blocks, stop its server and
        run 'ashlar device inspect' on its device.
        Every client gets an error on its next flush, and file systems must be checked.
        Make sure that the abandoned servers are off and cannot reach any client.
        Nothing was changed. Add --accept-loss to proceed.\
        """
                .formatted(abandoned(), mirror);
    }

    private String whatWasDone() {
        return """
        Extent %d continues with mirror %d; abandoned: %s.
        Do not restart an abandoned server until 'ashlar volume show %s' shows a coordinator and
        no pending override. The server's mirror is then overwritten.
        Writes wait while the volume has too few copies: 'ashlar status' then lists the remedies.\
        """
                .formatted(extent, mirror, abandoned(), volume);
    }
}
