package io.ashlar.dataplane.simulation;

/** One attempt of a client's operation, over one connection. */
final class Attempt {

    private final Client client;
    private final Op op;
    private final History.Entry entry;
    private long repliedAt;

    /**
     * Creates an attempt.
     *
     * @param entry the operation's entry in the history, shared by all attempts of a change
     */
    Attempt(Client client, Op op, History.Entry entry) {
        this.client = client;
        this.op = op;
        this.entry = entry;
    }

    Client client() {
        return client;
    }

    Op op() {
        return op;
    }

    History.Entry entry() {
        return entry;
    }

    /** When the coordinator answered, as a tick of the history. */
    long repliedAt() {
        return repliedAt;
    }

    void replied(long at) {
        repliedAt = at;
    }

    @Override
    public String toString() {
        return client + " " + op + " asked@" + entry.askedAt() + " replied@" + repliedAt;
    }
}
