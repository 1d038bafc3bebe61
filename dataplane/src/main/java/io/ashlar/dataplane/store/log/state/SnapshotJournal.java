package io.ashlar.dataplane.store.log.state;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.store.log.format.BlockEntry;
import io.ashlar.dataplane.store.log.format.DeviceTable;
import java.util.BitSet;
import java.util.Optional;

/**
 * Preserves the versions that writes replace, without loading a map page. A {@link LocationPage}
 * lacks their seqs and checksums, but its last full copy in the log has them. The journal is a
 * layer of old versions whose pages only refer to entries of that copy. Loading such a page yields
 * an ordinary one, so readers treat the journal like any layer.
 *
 * <p>When a reference is full or outdated, the write loads the whole page, and the journal's page
 * is then merged into the other layers. Runs on the device thread.
 */
public final class SnapshotJournal {

    /** The journal is the first layer. In older formats, that is an ordinary one. */
    static final int LAYER = 1;

    private final Device device;
    private final BlockMap head;
    private final SnapshotVersions versions;
    private final BitSet toMerge = new BitSet();

    SnapshotJournal(Device device, BlockMap head, SnapshotVersions versions) {
        this.device = device;
        this.head = head;
        this.versions = versions;
    }

    /** Returns whether the device's format has references. */
    public boolean isEnabled() {
        return device.version >= DeviceTable.REFERENCES;
    }

    /** Returns a page's reference with one more block, if the journal can take that block. */
    Optional<StoredPage> extended(LocationPage page, int index) {
        StoredPage copy = head.index().get(page.number());
        if (!isEnabled() || copy == null || copy.at() == 0 || page.isChanged(index)) {
            return Optional.empty();
        }
        BlockMap journal = versions.map(LAYER);
        StoredPage before =
                journal == null || !journal.hasEntries(page.number())
                        ? StoredPage.whole(copy.at(), copy.checksum(), 0)
                        : journal.reference(page.number());
        return before != null && before.at() == copy.at() && !before.selected().isFull()
                ? Optional.of(before.selecting(index, page.seqBound(index)))
                : Optional.empty();
    }

    /** Called when a write has needed a whole page. Lets later writes use the journal again. */
    void bypassed(MapPage page) {
        BlockMap journal = versions.map(LAYER);
        int number = page.number();
        if (isEnabled() && journal != null && journal.nextPage(number, number + 1) == number) {
            scheduleMerge(number);
            // Recovery must be able to reuse the deltas of an interrupted checkpoint.
            if (head.loaded(number) != null && device.cache.locations().isStarted()) {
                page.storeWhole();
            }
        }
    }

    /**
     * Ends a page's reference to the copy at this log offset, because the cleaner needs the space.
     */
    public boolean release(int number, long at) {
        BlockMap journal = versions.map(LAYER);
        StoredPage reference = journal == null ? null : journal.reference(number);
        if (journal == null || reference == null || reference.at() != at) {
            return false;
        }
        journal.markChangesForRewrite(number);
        scheduleMerge(number);
        return true;
    }

    private void scheduleMerge(int number) {
        toMerge.set(number);
        device.needingMerge.add(this);
    }

    /**
     * Moves the versions of one page to the other layers. Like pruning, that writes no log record,
     * so no checkpoint may be storing maps.
     */
    public void mergeNext() {
        int number = toMerge.nextSetBit(0);
        toMerge.clear(number);
        device.needingMerge.remove(this);
        if (!toMerge.isEmpty()) {
            device.needingMerge.add(this);
        }
        BlockMap journal = versions.map(LAYER);
        if (journal == null || journal.nextPage(number, number + 1) > number) {
            return;
        }
        MapPage page = journal.page(number);
        int reserved = versions.reservedPages();
        for (int i = 0; i < Blocks.PER_PAGE; i++) {
            if (page.hasEntry(i)) {
                versions.putOld(page, i);
                journal.put((long) number * Blocks.PER_PAGE + i, BlockEntry.HOLE, 0, 0, 0);
            }
        }
        // The first page that the merge has added takes the space of the erased one.
        versions.reserved(Math.min(reserved, versions.reservedPages() + 1));
        journal.erase(number, number + 1);
    }
}
