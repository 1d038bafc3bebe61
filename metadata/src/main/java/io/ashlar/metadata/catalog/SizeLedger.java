package io.ashlar.metadata.catalog;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.KnownSizes;
import io.ashlar.metadata.model.MirrorSpace;
import io.ashlar.metadata.model.ServerRow;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Accumulates the servers' size reports in the leader's memory. A peer has a small heap, so each
 * mirror is kept as one byte array, and one that would exceed the memory limit is kept as unknown.
 * Thread-safe.
 */
final class SizeLedger {

    /** Mirror ids are consecutive, so they are stored in arrays of this length. */
    private static final int CHUNK = 32;

    /** The memory of an array's header, and of a chunk with its map entry. */
    private static final int ARRAY_BYTES = 20;

    private static final int CHUNK_BYTES = 80 + 4 * CHUNK;

    /** The reports of one server process since its last report 0. */
    private static final class Source {
        final long id;
        final long nonce;
        List<DeviceId> listed = List.of();
        long next;

        Source(long id, long nonce) {
            this.id = id;
            this.nonce = nonce;
        }
    }

    /** Stands for a mirror without an entry. */
    private static final byte[] NONE = {};

    private final long maxBytes;
    private final Map<ServerId, Source> sources = new HashMap<>();
    private final Map<Long, byte[][]> chunks = new HashMap<>();
    private long nextSource;
    private long bytes;

    SizeLedger(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Discards all reports. */
    synchronized void restart() {
        sources.clear();
        chunks.clear();
        bytes = 0;
    }

    /** Adds a report, and ignores a repeated one. Returns false if an earlier report is missing. */
    synchronized boolean add(Query.ReportSizes report) {
        if (report.number() == 0) {
            Optional.ofNullable(
                            sources.put(report.server(), new Source(nextSource++, report.nonce())))
                    .ifPresent(this::forget);
        }
        Source source = sources.get(report.server());
        if (source == null || source.nonce != report.nonce()) {
            return false;
        }
        if (report.number() != source.next) {
            return report.number() == source.next - 1;
        }
        for (MirrorSpace space : report.changed()) {
            long mirror = space.mirror().value();
            put(mirror, NONE);
            if (!space.isEmpty()) {
                byte[] packed = PackedSpace.of(source.id, space);
                put(
                        mirror,
                        bytes + packed.length <= maxBytes
                                ? packed
                                : PackedSpace.of(source.id, MirrorSpace.unknown(space.mirror())));
            }
        }
        source.listed = report.listed();
        source.next++;
        return true;
    }

    private void forget(Source source) {
        for (long chunk : List.copyOf(chunks.keySet())) {
            for (long mirror = chunk * CHUNK; mirror < (chunk + 1) * CHUNK; mirror++) {
                byte[] packed = get(mirror);
                if (packed.length > 0 && PackedSpace.source(packed) == source.id) {
                    put(mirror, NONE);
                }
            }
        }
    }

    private synchronized byte[] get(long mirror) {
        byte[][] chunk = chunks.get(mirror / CHUNK);
        return chunk == null ? NONE : chunk[(int) (mirror % CHUNK)];
    }

    private void put(long mirror, byte[] packed) {
        bytes += memory(packed) - memory(get(mirror)) - (long) CHUNK_BYTES * chunks.size();
        byte[][] chunk =
                chunks.computeIfAbsent(
                        mirror / CHUNK,
                        _ -> Collections.nCopies(CHUNK, NONE).toArray(byte[][]::new));
        chunk[(int) (mirror % CHUNK)] = packed;
        if (packed.length == 0 && Arrays.stream(chunk).allMatch(entry -> entry.length == 0)) {
            chunks.remove(mirror / CHUNK);
        }
        bytes += (long) CHUNK_BYTES * chunks.size();
    }

    private static long memory(byte[] packed) {
        return packed.length == 0 ? 0 : ARRAY_BYTES + packed.length;
    }

    /**
     * Returns what the live processes among these servers have reported; empty if none has. It
     * forgets all other servers.
     */
    synchronized Optional<KnownSizes> of(List<ServerRow> servers) {
        Set<ServerId> removed = new HashSet<>(sources.keySet());
        Set<Long> live = new HashSet<>();
        Set<DeviceId> listed = new HashSet<>();
        for (ServerRow row : servers) {
            removed.remove(row.id());
            Source source = sources.get(row.id());
            if (source != null && row.alive() && source.nonce == row.nonce()) {
                live.add(source.id);
                listed.addAll(source.listed);
            }
        }
        removed.forEach(
                server -> Optional.ofNullable(sources.remove(server)).ifPresent(this::forget));
        return live.isEmpty() ? Optional.empty() : Optional.of(new View(this, live, listed));
    }

    private synchronized boolean hasAll(Set<Long> ids) {
        return sources.values().stream().filter(source -> ids.contains(source.id)).count()
                == ids.size();
    }

    private record View(SizeLedger ledger, Set<Long> live, Set<DeviceId> devices)
            implements KnownSizes {
        @Override
        public Optional<MirrorSpace> find(MirrorId mirror) {
            byte[] packed = ledger.get(mirror.value());
            return packed.length > 0 && live.contains(PackedSpace.source(packed))
                    ? Optional.of(PackedSpace.unpack(mirror, packed))
                    : Optional.empty();
        }

        /** If a server has started again with report 0, its missing mirrors are not empty. */
        @Override
        public Set<DeviceId> listed() {
            return ledger.hasAll(live) ? devices : Set.of();
        }
    }
}
