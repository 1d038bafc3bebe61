package io.ashlar.metadata.model;

import java.util.List;

/**
 * What the runner of an external source has reported.
 *
 * @param connected whether it has opened the source, and is connected to the coordinator
 * @param failure why the source cannot be read; empty if nothing has failed
 * @param extent the index of the extent that the background copy has reached
 * @param fetchedBytes the data that has been fetched in each extent, for clients or for the copy
 * @param position the offset up to which the background copy has fetched
 * @param samples the blocks of an NBD export that show whether it has changed
 */
public record SourceProgress(
        boolean connected,
        String failure,
        int extent,
        List<Long> fetchedBytes,
        long position,
        List<Sample> samples) {

    /** The most samples of a source. */
    public static final int MAX_SAMPLES = 64;

    private static final int MAX_FAILURE_BYTES = 1000;

    /** The first 8 bytes of the SHA-256 of a block, salted with the source's id. */
    public record Sample(long block, long hash) {}

    /** Copies the lists, and shortens the failure to one line. */
    public SourceProgress {
        failure = Utf8.oneLine(failure, MAX_FAILURE_BYTES);
        fetchedBytes = List.copyOf(fetchedBytes);
        samples = List.copyOf(samples);
    }

    /** Returns the state of a source that no runner has opened. */
    public static SourceProgress initial(List<Sample> samples) {
        return new SourceProgress(false, "", 0, List.of(), 0, samples);
    }

    /** Returns a copy that is not connected, for this reason. */
    public SourceProgress failed(String reason) {
        return new SourceProgress(false, reason, extent, fetchedBytes, position, samples);
    }

    /** Whether no data has been fetched yet. */
    public boolean isNew() {
        return position == 0 && fetchedBytes.stream().allMatch(bytes -> bytes == 0);
    }
}
