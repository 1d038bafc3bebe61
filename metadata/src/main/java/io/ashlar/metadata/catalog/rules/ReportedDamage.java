package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.model.DamagedPage;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** The bad blocks that the servers report, by mirror and page. */
public final class ReportedDamage {

    private final Map<MirrorId, Map<Integer, List<DamagedPage>>> mirrors = new HashMap<>();

    void add(DamagedPage page) {
        mirrors.computeIfAbsent(page.mirror(), _ -> new TreeMap<>())
                .computeIfAbsent(page.page(), _ -> new ArrayList<>())
                .add(page);
    }

    /** Returns the mirrors with a bad block. */
    public Set<MirrorId> mirrors() {
        return mirrors.keySet();
    }

    /** Returns a mirror's pages with a bad block, in order. */
    public Set<Integer> pages(MirrorId mirror) {
        return mirrors.getOrDefault(mirror, Map.of()).keySet();
    }

    /**
     * Returns the blocks of a page that are bad on all these mirrors, in the snapshot with this
     * sequence number or in {@link DamagedPage#CURRENT}.
     */
    public BitSet badOnAll(List<MirrorId> all, int page, long seq) {
        BitSet bad = bad(all.getFirst(), page, seq);
        all.forEach(mirror -> bad.and(bad(mirror, page, seq)));
        return bad;
    }

    /** Whether a mirror has a bad block that is not bad on all these mirrors. */
    boolean isWorseThanAny(MirrorId mirror, List<MirrorId> all) {
        for (int page : pages(mirror)) {
            if (reports(mirror, page).stream()
                    .flatMapToLong(one -> LongStream.of(one.afterSeq() + 1, one.throughSeq()))
                    .anyMatch(seq -> !bad(mirror, page, seq).equals(badOnAll(all, page, seq)))) {
                return true;
            }
        }
        return false;
    }

    private BitSet bad(MirrorId mirror, int page, long seq) {
        BitSet bad = new BitSet();
        reports(mirror, page).stream()
                .filter(one -> one.affects(seq))
                .forEach(one -> bad.or(one.blocks()));
        return bad;
    }

    private List<DamagedPage> reports(MirrorId mirror, int page) {
        return mirrors.getOrDefault(mirror, Map.of()).getOrDefault(page, List.of());
    }
}
