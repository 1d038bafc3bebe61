package io.ashlar.dataplane.store.log;

/**
 * Says how many zeros follow a batch into the page cache. They always fill its last page: one that
 * is written in part would have to be read first.
 *
 * <p>The kernel allocates memory as large as the write that needs it. So in a long run of small
 * batches, the one that enters a folio fills it, and the next ones find their memory there. A sync
 * would send those zeros to the disk, so the run must not have had one for a while.
 */
final class CachePadding {
    static final int PAGE_BYTES = 4 << 10;
    static final int FOLIO_BYTES = 128 << 10;

    /** Larger batches get large folios by themselves. */
    private static final int SMALL_BATCH_BYTES = 32 << 10;

    /** At worst the disk writes half as much again. */
    static final long RUN_BYTES = 2L * FOLIO_BYTES;

    private long unsyncedBytes;

    /**
     * Of the batch that is written next.
     *
     * @param room for zeros behind it; that for the rest of the page is always there
     */
    int zerosBehind(long at, int bytes, long room) {
        unsyncedBytes += bytes;
        long end = at + bytes;
        int toFolio = (int) (-end & (FOLIO_BYTES - 1));
        boolean entersFolio = (-at & (FOLIO_BYTES - 1)) < bytes;
        boolean inRun = bytes < SMALL_BATCH_BYTES && unsyncedBytes > RUN_BYTES;
        return entersFolio && inRun && toFolio <= room ? toFolio : (int) (-end & (PAGE_BYTES - 1));
    }

    /** A sync begins. */
    void synced() {
        unsyncedBytes = 0;
    }
}
