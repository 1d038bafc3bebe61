package io.ashlar.metadata.api;

import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Lists snapshots page by page, so that the size of each answer is bounded.
 *
 * @param group answers the queries; it must throw if one is rejected
 */
public record SnapshotPages(Function<Query.ListSnapshots, Answer.Snapshots> group) {

    /** The number of snapshots in a page. */
    public static final int PAGE = 1000;

    /** Returns all snapshots. */
    public List<SnapshotRow> all() {
        return named("");
    }

    /**
     * Returns the snapshots with this name, at most one for each volume.
     *
     * @param name the snapshot name to look for; empty for all snapshots
     */
    public List<SnapshotRow> named(String name) {
        List<SnapshotRow> all = new ArrayList<>();
        Optional<SnapshotKey> after = Optional.empty();
        while (true) {
            List<SnapshotRow> page =
                    group.apply(new Query.ListSnapshots(name, after, PAGE)).snapshots();
            all.addAll(page);
            if (page.size() < PAGE) {
                return all;
            }
            after = Optional.of(page.getLast().key());
        }
    }
}
