package io.ashlar.ops.replication;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.replication.GroupHealth;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.LostRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Decides when a replica fetches its lost blocks again. They are copied as part of an ordinary
 * transfer. Nothing is stored, because the servers report a block until it is overwritten. One
 * thread at a time uses it.
 */
final class ReplicaRepair {

    /** For this long after a transfer, the servers may still report the blocks that it replaced. */
    private static final long REPORT_DELAY_MILLIS = 15_000;

    private Set<LostRange> fetching = Set.of();
    private Set<LostRange> attempted = Set.of();
    private long attemptedMillis;
    private boolean attemptedForPromotion;

    /** Whether a transfer is needed even if the primary has not changed. */
    boolean isDue(ReplicationGroups.Found group) {
        List<LostRange> lost = group.view().health().lost();
        return !lost.isEmpty()
                && (!attempted.containsAll(lost)
                        || (!awaitsReports(group)
                                && !(attemptedForPromotion && isPromoting(group))));
    }

    private boolean awaitsReports(ReplicationGroups.Found group) {
        return Math.abs(group.nowMillis() - attemptedMillis) < REPORT_DELAY_MILLIS;
    }

    private static boolean isPromoting(ReplicationGroups.Found group) {
        return group.row().state().role() == GroupRole.PROMOTING;
    }

    /**
     * Returns false if a planned promotion must wait for reports, and throws if the replica stays
     * damaged.
     */
    boolean allowsPromotion(ReplicationGroups.Found group) {
        GroupHealth health = group.view().health();
        if (health.defect().isPresent() && (health.lost().isEmpty() || !awaitsReports(group))) {
            attemptedForPromotion = false;
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "the replica is damaged, because %s; see 'ashlar explain' on both clusters, or promote the other one again"
                            .formatted(health.defect().get()));
        }
        return health.defect().isEmpty() && !health.unreported();
    }

    /**
     * Returns the ranges to fetch, for each volume. It omits those that the source cannot read
     * either, which would stop every transfer.
     */
    List<ChangeList> ranges(ReplicationGroups.Found group, PointSide source, ReplicaVolumes data) {
        List<LostRange> lost = group.view().health().lost();
        List<ChangeList> lists = new ArrayList<>();
        for (VolumeId volume : group.row().volumes()) {
            int index = lists.size();
            Queue<ChangedRange> readable = new ConcurrentLinkedQueue<>();
            data.runAll(
                    lost.stream()
                            .filter(range -> range.volume().equals(volume))
                            .<Runnable>map(range ->
                                    () -> {
                                        if (canRead(source, index, range)) {
                                            readable.add(
                                                    new ChangedRange(
                                                            range.offset(), range.length(), true));
                                        }
                                    })
                            .toList());
            lists.add(
                    readable.stream()
                            .map(range -> new ChangeList(List.of(range), ChangeList.END))
                            .reduce(ChangeList.NONE, ChangeList::union));
        }
        fetching = Set.copyOf(lost);
        return lists;
    }

    private static boolean canRead(PointSide source, int volume, LostRange range) {
        long length = Math.min(range.length(), source.size(volume) - range.offset());
        return length <= 0
                || StorageException.unless(
                                ErrorCode.IO,
                                () ->
                                        source.reader(volume)
                                                        .read(
                                                                List.of(
                                                                        new ChangedRange(
                                                                                range.offset(),
                                                                                length,
                                                                                true)))
                                                        .length
                                                == length)
                        .orElse(false);
    }

    /** Called when a transfer has ended in a point. */
    void committed(ReplicationGroups.Found group) {
        attempted = fetching;
        attemptedMillis = group.nowMillis();
        attemptedForPromotion = isPromoting(group);
    }
}
