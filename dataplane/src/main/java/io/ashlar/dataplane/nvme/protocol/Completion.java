package io.ashlar.dataplane.nvme.protocol;

/** The outcome of a command: its status, its result field, and the data that precedes them. */
public final class Completion {

    private static final byte[] NO_DATA = {};

    /** Success without a result or data. */
    public static final Completion OK = of(Status.SUCCESS);

    private final Status status;
    private final long result;
    private final byte[] data;

    Completion(Status status, long result, byte[] data) {
        this.status = status;
        this.result = result;
        this.data = data;
    }

    /** Returns a completion without a result or data. */
    public static Completion of(Status status) {
        return of(status, 0);
    }

    static Completion of(Status status, long result) {
        return new Completion(status, result, NO_DATA);
    }

    static Completion ofResult(long result) {
        return of(Status.SUCCESS, result);
    }

    /** Returns a successful completion that takes ownership of its data. */
    public static Completion ofData(byte[] data) {
        return new Completion(Status.SUCCESS, 0, data);
    }

    public Status status() {
        return status;
    }

    long result() {
        return result;
    }

    /** Returns the length of the data. */
    public int dataBytes() {
        return data.length;
    }

    byte[] data() {
        return data;
    }
}
