package io.ashlar.ops.backup.store;

import io.ashlar.common.block.Blocks;
import java.util.BitSet;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Groups changed byte ranges by the 128 MiB part of the volume that they fall in, and passes on the
 * changed blocks of each part as bit sets. The ranges must be added in ascending order. Used by one
 * thread.
 */
final class ChangesByPart {
    /**
     * The changed blocks of one part.
     *
     * @param data blocks that have data now
     * @param zeros blocks that are zeros now
     */
    record Changes(int part, BitSet data, BitSet zeros) {
        Changes(int part) {
            this(part, new BitSet(), new BitSet());
        }
    }

    private final NavigableSet<Integer> required;
    private final NavigableSet<Integer> stored;
    private final Consumer<Changes> use;
    private Optional<Changes> current = Optional.empty();

    /**
     * Creates a collector.
     *
     * @param map the map to which the changes apply. Zeros outside its parts are dropped
     * @param unusable packs whose parts are passed on even if nothing in them has changed
     * @param use receives the changes of each part, in order
     */
    ChangesByPart(BackupMap map, Set<String> unusable, Consumer<Changes> use) {
        this.required = new TreeSet<>(map.partsUsing(unusable));
        this.stored = map.parts().navigableKeySet();
        this.use = use;
    }

    void add(SnapshotSource.Changed run) {
        add(run, 0, Long.MAX_VALUE);
    }

    /**
     * Adds the portion of a changed range that lies between the offsets {@code from} and {@code
     * to}.
     */
    void add(SnapshotSource.Changed run, long from, long to) {
        long at = Math.max(run.offset(), from) / Blocks.SIZE;
        long end = Blocks.covering(Math.min(run.end(), to));
        while (at < end) {
            int part = (int) (at / Leaf.BLOCKS);
            if (!run.data() && !stored.contains(part)) {
                Integer next = stored.higher(part);
                at = next == null ? end : (long) next * Leaf.BLOCKS;
                continue;
            }
            Changes changes = advanceTo(part);
            int first = (int) (at % Leaf.BLOCKS);
            int count = (int) Math.min(end - at, Leaf.BLOCKS - first);
            (run.data() ? changes.data : changes.zeros).set(first, first + count);
            at += count;
        }
    }

    private Changes advanceTo(int part) {
        if (current.isEmpty() || current.get().part != part) {
            passOnBelow(part);
            required.remove(part);
            current = Optional.of(new Changes(part));
        }
        return current.orElseThrow();
    }

    private void passOnBelow(int part) {
        current.ifPresent(use);
        current = Optional.empty();
        while (!required.isEmpty() && required.first() < part) {
            use.accept(new Changes(required.removeFirst()));
        }
    }

    void finish() {
        passOnBelow(Integer.MAX_VALUE);
    }
}
