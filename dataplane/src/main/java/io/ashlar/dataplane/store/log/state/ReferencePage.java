package io.ashlar.dataplane.store.log.state;

/**
 * A page of old versions that refers to their entries in a stored copy of the current map's page.
 * It is in memory only until a checkpoint has put the reference into the index. See {@link
 * SnapshotJournal}.
 */
public final class ReferencePage extends CachedPage {

    private StoredPage reference;

    ReferencePage(BlockMap map, int number, StoredPage reference) {
        super(map, number);
        this.reference = reference;
    }

    StoredPage reference() {
        return reference;
    }

    void reference(StoredPage now) {
        reference = now;
    }

    @Override
    public long newest() {
        return reference.newest();
    }
}
