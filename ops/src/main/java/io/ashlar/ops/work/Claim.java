package io.ashlar.ops.work;

/** An attempt's right to do its work, which expires without heartbeats. */
public interface Claim {

    /**
     * Renews the claim, and reads whether a user has cancelled the work. Throws a {@code
     * StorageException}: {@code UNAVAILABLE} if there is no answer, any other if the claim is lost.
     */
    void heartbeat();

    /** Whether the last renewal is so old that the claim may soon expire. */
    boolean isOverdue();

    boolean isCancelled();
}
