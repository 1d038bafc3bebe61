package io.ashlar.metadata.raft.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.Cluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LeaderCommandsTest {
    private final List<List<Command>> calls = new ArrayList<>();
    private final CompletableFuture<Boolean> end = new CompletableFuture<>();
    private final LeaderCommands own =
            new LeaderCommands(commands -> {
                calls.add(commands);
                return end;
            });

    private static List<Command> expiries(int count) {
        return IntStream.range(0, count)
                .<Command>mapToObj(n -> new Command.ExpireServer(Cluster.server(n), 1))
                .toList();
    }

    @Test
    void aThousandSessionsEndWithFewCallsHoweverOftenTheyAreDue() {
        own.propose(expiries(1000), 0);
        own.propose(expiries(1000), 1);
        assertEquals(LeaderCommands.MAX_SESSION_CALLS, calls.size());
        assertEquals(expiries(1000), calls.stream().flatMap(List::stream).toList());
    }

    @Test
    void aCommandIsRepeatedOnceItsCallIsLostOrOver() {
        long later = Duration.ofSeconds(3).toNanos();
        own.propose(expiries(2), 0);
        own.propose(expiries(2), later);
        end.complete(true);
        own.propose(expiries(2), later);
        assertEquals(6, calls.size());
    }
}
