package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Places copies among the backups that only the target has. Each store counts its own timelines and
 * sequence numbers, which decide what the newest backup is, and what a new one builds on. A copy
 * keeps its numbers unless they contradict the times of those backups.
 */
final class CopyOrder {

    private final Roots source;
    private final Roots target;
    private final List<Root> onlyInTarget;
    private final Map<Root.Identity, Integer> shifts = new HashMap<>();

    CopyOrder(Roots source, Roots target) {
        this.source = source;
        this.target = target;
        this.onlyInTarget =
                target.readable().stream().filter(root -> source.sameAs(root).isEmpty()).toList();
    }

    /**
     * Returns a root of the source with its numbers in the target.
     *
     * @throws StorageException {@code ALREADY_EXISTS} if the stores have different histories of its
     *     volume
     */
    Root place(Root root) {
        List<Root> own =
                onlyInTarget.stream()
                        .filter(other -> other.identity().equals(root.identity()))
                        .toList();
        int shift = shifts.computeIfAbsent(root.identity(), id -> shift(source.of(id), own));
        Root placed = root.numbered(sequence(root), root.timeline() + shift);
        contradiction(placed, own)
                .ifPresent(other -> {
                    throw new StorageException(
                            ErrorCode.ALREADY_EXISTS,
                            "it is of another history of the volume than the target's backup '%s', as after a rollback: copy it to another store"
                                    .formatted(other.name()));
                });
        return placed;
    }

    /** Sequence numbers order the volumes that have had one name. */
    private long sequence(Root root) {
        long lowest = root.sequence();
        long highest = Long.MAX_VALUE;
        for (Root other : onlyInTarget) {
            if (!other.identity().equals(root.identity())) {
                if (millis(other) > millis(root)) {
                    highest = Math.min(highest, other.sequence() - 1);
                } else {
                    lowest = Math.max(lowest, other.sequence() + 1);
                }
            }
        }
        return Math.min(lowest, highest);
    }

    /** Returns what to add to the timelines of one volume. */
    private int shift(List<Root> originals, List<Root> own) {
        for (Root root : originals.reversed()) {
            Optional<Root> copy = target.sameAs(root);
            if (copy.isPresent()) {
                return copy.get().timeline() - root.timeline();
            }
        }
        if (own.isEmpty()) {
            return 0;
        }
        Root last = originals.getLast();
        if (millis(last) < millis(own.getFirst())) {
            // A rollback may lie between them, so no new backup may build on these copies.
            return own.getFirst().timeline() - 1 - last.timeline();
        }
        int aligned = own.getLast().timeline() - last.timeline();
        return IntStream.of(0, aligned, aligned + 1)
                .filter(shift ->
                        originals.stream()
                                .allMatch(root ->
                                        contradiction(
                                                        root.numbered(0, root.timeline() + shift),
                                                        own)
                                                .isEmpty()))
                .findFirst()
                .orElse(0);
    }

    private static Optional<Root> contradiction(Root copy, List<Root> own) {
        return own.stream()
                .filter(other -> millis(copy) != millis(other))
                .filter(other ->
                        (Root.OLDEST_FIRST.compare(copy, other) < 0)
                                        != (millis(copy) < millis(other))
                                || (copy.timeline() == other.timeline()
                                        && copy.backup().snapshotId()
                                                == other.backup().snapshotId()))
                .findFirst();
    }

    private static long millis(Root root) {
        return root.backup().atMillis();
    }
}
