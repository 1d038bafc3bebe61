package io.ashlar.ops.scale;

import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.raft.RaftMetadataClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Runs the steps that {@code ops/bench/scale} describes. */
public final class Scale {
    private Scale() {}

    /** Takes the path of {@code local-cluster}, the cluster's directory, and steps. */
    public static void main(String[] arguments) throws IOException {
        Processes processes = new Processes(arguments[0], Path.of(arguments[1]));
        try (MetadataClient client = RaftMetadataClient.connect(processes.group())) {
            GroupSteps group = new GroupSteps(processes, client);
            group.awaitLeader();
            group.overstateDevices();
            ClientSteps clients = new ClientSteps(group);
            LeaseSteps leases = new LeaseSteps(group);
            for (String step : List.of(arguments).subList(2, arguments.length)) {
                System.out.println(step);
                String[] words = step.split(":", -1);
                switch (words[0]) {
                    case "create" -> group.create(number(words, 1, 10_000), number(words, 2, 1));
                    case "api" -> new ApiSteps(group).run(number(words, 1, 100_000));
                    case "rest" -> group.rest(number(words, 1, 20));
                    case "ask" -> group.ask();
                    case "failover" -> group.failover();
                    case "install" -> group.install();
                    case "sessions" -> group.sessions(number(words, 1, 1000), number(words, 2, 20));
                    case "attach" ->
                            clients.attach(
                                    number(words, 1, 1000),
                                    number(words, 2, 1),
                                    number(words, 3, 3));
                    case "starve" ->
                            new Starvation(group, clients)
                                    .run(number(words, 1, 300), number(words, 2, 5));
                    case "spread" -> leases.spread(number(words, 1, 300));
                    case "migrate" -> leases.migrate(number(words, 1, 3));
                    case "links" -> leases.links();
                    case "unlink" -> leases.unlink();
                    case "kill" -> clients.kill();
                    case "back" -> clients.back();
                    case "drain" -> clients.drain();
                    case "thin" -> clients.thin(number(words, 1, 10 << 10));
                    default -> throw new IllegalArgumentException("no such step: " + step);
                }
            }
        }
    }

    private static int number(String[] words, int place, int otherwise) {
        return place < words.length ? Integer.parseInt(words[place]) : otherwise;
    }
}
