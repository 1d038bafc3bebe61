package io.ashlar.dataplane.journal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The block status of consecutive blocks, run-length encoded. The kinds are those of {@link
 * PageImage} up to {@code ABSENT}.
 *
 * @param runs at least one run
 */
public record BlockRuns(List<Run> runs) {

    /**
     * Consecutive blocks of one kind. {@code first} counts from the first block of the first run.
     */
    public record Run(int first, int count, byte kind) {

        /** One past the last block. */
        public int end() {
            return first + count;
        }
    }

    /** Computes a kind from two others. */
    public interface Combiner {
        byte apply(byte mine, byte theirs);
    }

    /** Collects runs, and merges neighbours of the same kind. */
    public static final class Builder {
        private final List<Run> runs = new ArrayList<>();
        private int blocks;
        private byte lastKind;

        /** Appends blocks, if {@code count} is positive. */
        public Builder add(byte kind, int count) {
            if (count > 0) {
                if (kind != lastKind) {
                    endRun();
                }
                lastKind = kind;
                blocks = Math.addExact(blocks, count);
            }
            return this;
        }

        private void endRun() {
            int first = runs.isEmpty() ? 0 : runs.getLast().end();
            if (first < blocks) {
                runs.add(new Run(first, blocks - first, lastKind));
            }
        }

        /** Appends runs. */
        public Builder addAll(BlockRuns more) {
            more.runs.forEach(run -> add(run.kind, run.count));
            return this;
        }

        /** The number of blocks so far. */
        public int blocks() {
            return blocks;
        }

        public BlockRuns build() {
            endRun();
            return new BlockRuns(runs);
        }
    }

    /** Copies the list. */
    public BlockRuns {
        runs = List.copyOf(runs);
        if (runs.isEmpty()) {
            throw new IllegalArgumentException("a block status of no blocks");
        }
    }

    /** Returns one run. */
    public static BlockRuns of(byte kind, int count) {
        return new Builder().add(kind, count).build();
    }

    /** Encodes an array with the kind of each block. */
    public static BlockRuns of(byte[] kinds) {
        Builder runs = new Builder();
        for (int from = 0; from < kinds.length; from = runs.blocks()) {
            // Compares each block with the next one, vectorized.
            int same =
                    Arrays.mismatch(kinds, from, kinds.length - 1, kinds, from + 1, kinds.length);
            runs.add(kinds[from], same < 0 ? kinds.length - from : same + 1);
        }
        return runs.build();
    }

    /** The number of blocks in all runs. */
    public int blocks() {
        return runs.getLast().end();
    }

    /** Returns the runs of one kind. */
    public List<Run> only(byte kind) {
        return runs.stream().filter(run -> run.kind == kind).toList();
    }

    /** Returns the kind of each block. */
    public byte[] toKinds() {
        byte[] kinds = new byte[blocks()];
        runs.forEach(run -> Arrays.fill(kinds, run.first, run.end(), run.kind));
        return kinds;
    }

    /** Returns a copy in which one kind is replaced by another. */
    public BlockRuns replace(byte kind, byte replacement) {
        Builder result = new Builder();
        runs.forEach(run -> result.add(run.kind == kind ? replacement : run.kind, run.count));
        return result.build();
    }

    /** Combines the two kinds of each block. The result ends where the shorter operand does. */
    public BlockRuns combine(BlockRuns other, Combiner combiner) {
        Builder result = new Builder();
        for (int i = 0, j = 0; i < runs.size() && j < other.runs.size(); ) {
            Run mine = runs.get(i);
            Run theirs = other.runs.get(j);
            int end = Math.min(mine.end(), theirs.end());
            result.add(combiner.apply(mine.kind, theirs.kind), end - result.blocks());
            i += mine.end() == end ? 1 : 0;
            j += theirs.end() == end ? 1 : 0;
        }
        return result.build();
    }
}
