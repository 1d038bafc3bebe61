package io.ashlar.metadata.model;

import io.ashlar.common.id.VolumeId;
import java.util.List;
import java.util.Optional;

/**
 * The health of a volume: whether it can be read and written now, and which failures it would
 * survive. Every command, route and metric takes its health from this record.
 *
 * @param inSync the number of in-sync mirrors of the worst extent, according to the tables
 * @param reachable the number of those on an online device of a live, reachable server
 * @param usable the number of servers with an undamaged mirror that a takeover would keep, in the
 *     worst extent
 * @param faults the most severe first
 * @param tolerance empty if the volume is unavailable, or if a report that it depends on is missing
 * @param copiedPercent how much of its external source it has copied; empty if it has none, or if
 *     the leader runs 0.3.0
 */
public record VolumeCondition(
        VolumeId volume,
        int inSync,
        int reachable,
        int usable,
        List<VolumeFault> faults,
        Optional<FailureTolerance> tolerance,
        Optional<Integer> copiedPercent) {

    /** Copies the list. */
    public VolumeCondition {
        faults = List.copyOf(faults);
    }

    /** Whether a client can attach the volume and read all of it. */
    public Verdict readable() {
        return faults.stream().map(fault -> fault.kind().reads()).reduce(Verdict.YES, Verdict::and);
    }

    /** Whether a client can attach the volume and write anywhere in it. */
    public Verdict writable() {
        return faults.stream()
                .map(fault -> fault.kind().writes())
                .reduce(Verdict.YES, Verdict::and);
    }

    /** Returns the first fault of this kind. */
    public Optional<VolumeFault> fault(VolumeFault.Kind kind) {
        return faults.stream().filter(fault -> fault.kind() == kind).findFirst();
    }

    /** Returns the most severe fault that makes the volume unavailable. */
    public Optional<VolumeFault> outage() {
        return faults.stream().filter(fault -> fault.kind().unavailable()).findFirst();
    }

    /** Returns the released form, in which clients reach no mirror of an unavailable volume. */
    public VolumeHealth counts() {
        return new VolumeHealth(inSync, outage().isPresent() ? 0 : usable);
    }

    /**
     * Omits the faults that a caller of this {@linkplain ClusterVersion#level level} could not
     * decode.
     */
    public VolumeCondition forLevel(int level) {
        return new VolumeCondition(
                volume,
                inSync,
                reachable,
                usable,
                faults.stream().filter(fault -> fault.kind().level() <= level).toList(),
                tolerance,
                copiedPercent);
    }
}
