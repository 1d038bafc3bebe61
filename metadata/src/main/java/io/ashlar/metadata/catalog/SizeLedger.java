package io.ashlar.metadata.catalog;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.KnownSizes;
import io.ashlar.metadata.model.MirrorSpace;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Accumulates the size reports of one server process, in the leader's memory. Thread-safe. */
final class SizeLedger implements KnownSizes {

    private final long nonce;
    private final Map<MirrorId, MirrorSpace> mirrors = new HashMap<>();
    private Set<DeviceId> listed = Set.of();
    private long next;

    SizeLedger(long nonce) {
        this.nonce = nonce;
    }

    boolean isOf(long process) {
        return nonce == process;
    }

    /** Adds a report, and ignores a repeated one. Returns false if an earlier report is missing. */
    synchronized boolean add(Query.ReportSizes report) {
        if (!isOf(report.nonce()) || report.number() != next) {
            return isOf(report.nonce()) && report.number() == next - 1;
        }
        for (MirrorSpace space : report.changed()) {
            if (space.isEmpty()) {
                mirrors.remove(space.mirror());
            } else {
                mirrors.put(space.mirror(), space);
            }
        }
        listed = Set.copyOf(report.listed());
        next++;
        return true;
    }

    @Override
    public synchronized Optional<MirrorSpace> find(MirrorId mirror) {
        return Optional.ofNullable(mirrors.get(mirror));
    }

    @Override
    public synchronized void copyTo(Map<MirrorId, MirrorSpace> all) {
        all.putAll(mirrors);
    }

    @Override
    public synchronized Set<DeviceId> listed() {
        return listed;
    }
}
