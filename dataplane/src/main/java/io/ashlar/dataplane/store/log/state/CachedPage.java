package io.ashlar.dataplane.store.log.state;

/** A page of a block map in memory, in any form. */
public abstract sealed class CachedPage permits EntryPage, ReferencePage {

    private final BlockMap map;
    private final int number;

    /** The reference bit of the cache. Any thread sets it; a lost update costs one miss. */
    private boolean referenced;

    private boolean dirty;
    private boolean pending;

    CachedPage(BlockMap map, int number) {
        this.map = map;
        this.number = number;
    }

    public BlockMap map() {
        return map;
    }

    public int number() {
        return number;
    }

    /** Marks the page as recently used. */
    void touch() {
        if (!referenced) { // readers on other cores share this cache line
            referenced = true;
        }
    }

    /** Returns whether the page was used since the previous call. */
    boolean takeReference() {
        boolean was = referenced;
        referenced = false;
        return was;
    }

    /** Returns whether the next checkpoint must store this page. */
    public boolean dirty() {
        return dirty;
    }

    void dirty(boolean now) {
        if (dirty != now) {
            map.countDirty(number, now ? 1 : -1);
        }
        dirty = now;
        pending &= now;
    }

    /** Returns whether the running checkpoint has yet to store this page's current content. */
    public boolean pending() {
        return pending;
    }

    public void pending(boolean now) {
        pending = now;
    }

    /** Returns an upper bound for the seqs, or {@link StoredPage#ANY} if a block is lost. */
    public abstract long newest();
}
