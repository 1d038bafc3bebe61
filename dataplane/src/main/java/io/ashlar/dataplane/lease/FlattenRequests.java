package io.ashlar.dataplane.lease;

import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.coordinator.FlattenPermit;
import io.ashlar.dataplane.coordinator.FlattenPermit.Verdict;
import io.ashlar.metadata.model.SpaceDemand;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * Holds the requests for space of the flattens that this server coordinates, and the metadata
 * leader's answers. Heartbeats carry the requests to the leader. Thread-safe.
 */
public final class FlattenRequests {

    private final Map<VolumeId, Permit> asking = new HashMap<>();
    private boolean managed;
    private volatile Function<VolumeId, Optional<ToIntFunction<byte[]>>> storedSizes =
            _ -> Optional.empty();

    /** Makes the flattens of compressed volumes ask for the space after compression. */
    public void measure(Predicate<VolumeId> compressed, ToIntFunction<byte[]> storedSize) {
        storedSizes = volume -> Optional.of(storedSize).filter(_ -> compressed.test(volume));
    }

    /** Makes flattens wait for {@link #grant}. Without this call, they are not managed. */
    public synchronized void manage() {
        managed = true;
    }

    /** Returns the requests to report: the granted ones first, and then the smallest. */
    public synchronized List<SpaceDemand.Flatten> report() {
        return asking.values().stream()
                .sorted(
                        Comparator.comparing((Permit permit) -> !permit.granted())
                                .thenComparingLong(permit -> permit.totalBytes))
                .limit(SpaceDemand.MAX_FLATTENS)
                .map(permit ->
                        new SpaceDemand.Flatten(
                                permit.volume, permit.bytesByExtent, permit.granted()))
                .toList();
    }

    /** Whether any flatten has asked for space. */
    public synchronized boolean any() {
        return !asking.isEmpty();
    }

    /**
     * Lets only these flattens copy, until the next call.
     *
     * @param granted the headroom that each of them must leave on its devices
     */
    public synchronized void grant(Map<VolumeId, Long> granted) {
        asking.forEach((volume, permit) -> {
            Long headroom = granted.get(volume);
            permit.verdict =
                    headroom == null ? new Verdict.Waiting() : new Verdict.Granted(headroom);
        });
    }

    /** Returns the permit for a flatten during one epoch. */
    FlattenPermit permit(VolumeId volume) {
        return new Permit(volume);
    }

    private synchronized Verdict ask(Permit permit, List<Long> bytesByExtent) {
        if (!managed) {
            return new Verdict.Unmanaged();
        }
        asking.put(permit.volume, permit);
        permit.bytesByExtent = bytesByExtent;
        permit.totalBytes = bytesByExtent.stream().mapToLong(Long::longValue).sum();
        return permit.verdict;
    }

    private synchronized void release(Permit permit) {
        asking.remove(permit.volume, permit);
        permit.verdict = new Verdict.Waiting();
    }

    private final class Permit implements FlattenPermit {
        private final VolumeId volume;
        private List<Long> bytesByExtent = List.of();
        private long totalBytes;
        private Verdict verdict = new Verdict.Waiting();

        Permit(VolumeId volume) {
            this.volume = volume;
        }

        boolean granted() {
            return verdict instanceof Verdict.Granted;
        }

        @Override
        public Optional<ToIntFunction<byte[]>> storedSize() {
            return storedSizes.apply(volume);
        }

        @Override
        public Verdict ask(List<Long> left) {
            return FlattenRequests.this.ask(this, left);
        }

        @Override
        public void release() {
            FlattenRequests.this.release(this);
        }
    }
}
