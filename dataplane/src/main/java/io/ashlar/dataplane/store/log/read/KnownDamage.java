package io.ashlar.dataplane.store.log.read;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.store.log.state.DamageListener;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.MapPage;
import io.ashlar.dataplane.store.log.state.MirrorState;
import io.ashlar.metadata.model.DamagedPage;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * The bad blocks that the latest scrub of each page has found, with the snapshots that contain
 * them. It notices an overwritten block from the block map, without another scrub. Runs on the
 * device thread.
 */
public final class KnownDamage {

    /** See {@link DamagedPage}. */
    private record Seqs(long after, long through) {}

    /** A block with a seq above {@code newestSeq} was written after the scrub. */
    private record Page(int number, long newestSeq, Map<Seqs, BitSet> bad) {

        void add(long after, long through, int index) {
            if (after < through) {
                bad.computeIfAbsent(new Seqs(after, through), _ -> new BitSet()).set(index);
            }
        }

        long through() {
            return bad.keySet().stream().mapToLong(Seqs::through).max().orElse(0);
        }
    }

    private final Device device;
    private final Map<MirrorId, Map<Integer, Page>> mirrors = new TreeMap<>();

    KnownDamage(Device device) {
        this.device = device;
    }

    /** Forgets the pages in {@code [first, end)}, which no longer have any data. */
    void forget(MirrorId mirror, int first, int end) {
        Optional.ofNullable(mirrors.get(mirror))
                .ifPresent(pages -> pages.keySet().removeIf(page -> page >= first && page < end));
    }

    boolean has(MirrorId mirror, int page) {
        return mirrors.getOrDefault(mirror, Map.of()).containsKey(page);
    }

    /**
     * Replaces what is known about a page.
     *
     * @param bad the seqs of the damaged versions, by the index of their block
     */
    void scrubbed(MirrorState mirror, int number, Map<Integer, Set<Long>> bad) {
        MirrorId id = mirror.row.id();
        Optional.ofNullable(mirrors.get(id)).ifPresent(pages -> pages.remove(number));
        if (bad.isEmpty()
                || !mirror.equals(device.mirrors.get(id))
                || mirrors.values().stream().mapToInt(Map::size).sum()
                        >= DamageListener.MAX_PAGES) {
            return;
        }
        MapPage head = mirror.map.page(number);
        Page page =
                new Page(
                        number,
                        bad.keySet().stream().mapToLong(head::seq).max().orElseThrow(),
                        new LinkedHashMap<>());
        long[] views =
                LongStream.concat(snapshots(mirror), LongStream.of(DamagedPage.CURRENT))
                        .sorted()
                        .toArray();
        bad.forEach((index, seqs) -> {
            long block = (long) number * Blocks.PER_PAGE + index;
            long after = 0;
            long through = 0;
            for (long view : views) {
                if (!seqs.contains(mirror.versions.asOf(block, view).seq(index))) {
                    page.add(after, through, index);
                    after = view;
                }
                through = view;
            }
            page.add(after, through, index);
        });
        mirrors.computeIfAbsent(id, _ -> new TreeMap<>()).put(number, page);
    }

    private static LongStream snapshots(MirrorState mirror) {
        return mirror.versions.cuts().stream().mapToLong(cut -> cut.at().seq());
    }

    /**
     * Returns a bounded list, of which each mirror gets an equal share. The newest content and the
     * lowest pages come first, so that the mirrors of an extent list the same blocks.
     */
    public List<DamagedPage> list() {
        mirrors.keySet().retainAll(device.mirrors.keySet());
        mirrors.values().removeIf(Map::isEmpty);
        List<DamagedPage> all = new ArrayList<>();
        mirrors.forEach((id, pages) -> {
            MirrorState mirror = Objects.requireNonNull(device.mirrors.get(id));
            int share = Math.max(1, DamagedPage.MAX_REPORTED / mirrors.size());
            int current = 0;
            for (Page page : pages.values()) {
                if (current < share && page.through() == DamagedPage.CURRENT) {
                    followWrites(mirror, page);
                    current += page.through() == DamagedPage.CURRENT ? 1 : 0;
                }
            }
            pages.values().stream()
                    .flatMap(page ->
                            page.bad.entrySet().stream()
                                    .map(bad ->
                                            DamagedPage.of(
                                                    id,
                                                    page.number,
                                                    bad.getValue(),
                                                    bad.getKey().after,
                                                    bad.getKey().through)))
                    .sorted(Comparator.comparingLong(DamagedPage::throughSeq).reversed())
                    .limit(share)
                    .forEach(all::add);
        });
        return all;
    }

    /** An overwritten block stays bad only in the snapshots from before the write. */
    private static void followWrites(MirrorState mirror, Page page) {
        MapPage head = mirror.map.page(page.number);
        new LinkedHashMap<>(page.bad)
                .forEach((seqs, blocks) -> {
                    for (int index : blocks.stream().toArray()) {
                        long written = head.seq(index);
                        if (seqs.through == DamagedPage.CURRENT
                                && written > page.newestSeq
                                && !head.unsure(index)) {
                            blocks.clear(index);
                            page.add(
                                    seqs.after,
                                    snapshots(mirror).filter(seq -> seq < written).max().orElse(0),
                                    index);
                        }
                    }
                });
        page.bad.values().removeIf(BitSet::isEmpty);
    }
}
