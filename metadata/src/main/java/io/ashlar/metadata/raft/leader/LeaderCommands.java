package io.ashlar.metadata.raft.leader;

import io.ashlar.metadata.api.Command;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Proposes the commands that the leader generates itself, such as session expiries. The leader's
 * periodic check generates the same command again and again until it has been applied, so this
 * class skips commands that are already in flight. It also batches session changes, because a
 * thousand sessions may expire or be restored at once. Not thread-safe.
 */
public final class LeaderCommands {
    /**
     * The session changes of one poll are spread over at most this many calls. A single call is not
     * enough, because the size of its log entry is limited.
     */
    static final int MAX_SESSION_CALLS = 16;

    /**
     * How long a command counts as in flight at most. Ratis may drop a request without completing
     * its future.
     */
    private static final long TIMEOUT_SECONDS = 2;

    private final Function<List<Command>, CompletableFuture<?>> call;
    private final Map<Command, Call> inFlight = new HashMap<>();

    private record Call(CompletableFuture<?> end, long since) {
        boolean isFinished(long now) {
            return end.isDone() || now - since > TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        }
    }

    public LeaderCommands(Function<List<Command>, CompletableFuture<?>> call) {
        this.call = call;
    }

    /** Proposes the commands that are not in flight; {@code now} is in monotonic nanoseconds. */
    public void propose(List<Command> due, long now) {
        inFlight.values().removeIf(sent -> sent.isFinished(now));
        List<Command> fresh =
                due.stream().filter(command -> !inFlight.containsKey(command)).toList();
        List<Command> sessions = fresh.stream().filter(LeaderCommands::ofSession).toList();
        int each = Math.ceilDiv(sessions.size(), MAX_SESSION_CALLS);
        for (int from = 0; from < sessions.size(); from += each) {
            send(sessions.subList(from, Math.min(sessions.size(), from + each)), now);
        }
        fresh.stream()
                .filter(command -> !ofSession(command))
                .forEach(command -> send(List.of(command), now));
    }

    private static boolean ofSession(Command command) {
        return command instanceof Command.ExpireServer || command instanceof Command.ReturnServer;
    }

    private void send(List<Command> commands, long now) {
        Call sent = new Call(call.apply(commands), now);
        commands.forEach(command -> inFlight.put(command, sent));
    }
}
