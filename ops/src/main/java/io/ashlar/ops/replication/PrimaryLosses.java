package io.ashlar.ops.replication;

import io.ashlar.metadata.model.EpochStart;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.OverrideRecord;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.model.replication.GroupHealth;
import java.util.List;
import java.util.stream.LongStream;

/**
 * What a cluster tells its replica about data that it may have lost.
 *
 * @param epochs for each volume, the last epoch that may have begun without flushed writes; 0 if
 *     there is none
 * @param unreadable whether a volume has a block that no reachable mirror can read
 */
public record PrimaryLosses(List<Long> epochs, boolean unreadable) {

    static PrimaryLosses of(List<VolumeView> volumes, GroupHealth health) {
        return new PrimaryLosses(
                volumes.stream()
                        .map(view ->
                                view.extents().stream()
                                        .flatMapToLong(PrimaryLosses::lossEpochs)
                                        .max()
                                        .orElse(0))
                        .toList(),
                !health.lost().isEmpty());
    }

    /**
     * Sequence numbers do not show every loss, because a partly copied mirror has the newest one.
     * But an override that has kept several mirrors has kept in-sync ones, which have all flushed
     * writes. Imported tables record a loss from the first sequence number.
     */
    private static LongStream lossEpochs(ExtentRow extent) {
        return LongStream.concat(
                extent.overrides().stream()
                        .filter(made -> made.kept().size() == 1)
                        .mapToLong(OverrideRecord::epoch),
                extent.losses().starts().stream()
                        .filter(start -> start.firstSeq() <= 1)
                        .mapToLong(EpochStart::epoch));
    }

    boolean isAfter(int volume, long epoch) {
        return volume < epochs.size() && epochs.get(volume) > epoch;
    }
}
