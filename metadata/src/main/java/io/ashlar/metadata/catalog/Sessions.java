package io.ashlar.metadata.catalog;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks the last heartbeat of each server process, in the leader's memory. Heartbeats are not
 * written to the Raft log. The log records only that a server's session has expired or is alive
 * again; {@link #due} returns the commands for that. Thread-safe. Times are nanoseconds of a
 * monotonic clock.
 */
public final class Sessions {

    private final long termNanos;
    private final Map<ServerId, Heard> heard = new HashMap<>();

    /**
     * Creates a tracker in which every server's session timeout starts afresh.
     *
     * @param term the session timeout: how long a session lasts without a heartbeat
     */
    public Sessions(Duration term) {
        this.termNanos = term.toNanos();
    }

    /**
     * Discards all heartbeats after an election, so that every server's session timeout starts
     * afresh.
     */
    public synchronized void restart() {
        heard.clear();
    }

    /** Records a heartbeat. */
    public synchronized void touch(ServerId server, long nonce, long now) {
        heard.put(server, new Heard(nonce, now));
    }

    /**
     * Returns the live servers whose last heartbeat is older than a quarter of the session timeout.
     */
    public synchronized List<ServerRow> quiet(TablesView tables, long now) {
        return tables.servers().rows().stream()
                .filter(ServerRow::alive)
                .filter(row -> lastHeard(row).filter(at -> now - at > termNanos / 4).isPresent())
                .toList();
    }

    /**
     * Expires the session of a process that is known to have exited, unless a later heartbeat has
     * arrived.
     *
     * @param since a time by which the process had exited
     */
    public synchronized void ended(ServerRow row, long since) {
        if (lastHeard(row).filter(at -> at - since <= 0).isPresent()) {
            heard.put(row.id(), new Heard(row.nonce(), since - termNanos - 1));
        }
    }

    /** Returns the commands that expire or restore sessions now. */
    public synchronized List<Command> due(TablesView tables, long now) {
        List<Command> due = new ArrayList<>();
        for (ServerRow row : tables.servers().rows()) {
            switch (row.state()) {
                case ALIVE -> {
                    // The timeout of a process that is seen for the first time starts now.
                    if (now - lastHeard(row).orElseGet(() -> begin(row, now)) > termNanos) {
                        due.add(new Command.ExpireServer(row.id(), row.nonce()));
                    }
                }
                case EXPIRED -> {
                    if (lastHeard(row).filter(at -> now - at <= termNanos).isPresent()) {
                        due.add(new Command.ReturnServer(row.id(), row.nonce()));
                    }
                }
            }
        }
        return due;
    }

    private Optional<Long> lastHeard(ServerRow row) {
        return Optional.ofNullable(heard.get(row.id()))
                .filter(last -> last.nonce == row.nonce())
                .map(Heard::at);
    }

    private long begin(ServerRow row, long now) {
        touch(row.id(), row.nonce(), now);
        return now;
    }

    private record Heard(long nonce, long at) {}
}
