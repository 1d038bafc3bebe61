package io.ashlar.ops.authority;

import io.ashlar.common.config.Machine;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Sends requests to the members' agents, in the name of this machine. Thread-safe. */
public final class AgentClient {

    /** The default port of an agent. */
    public static final int PORT = 10802;

    public static final String HELLO = "/hello";
    public static final String JOIN = "/join";
    public static final String RENEW = "/renew";
    public static final String STATE = "/state";
    public static final String REFRESH = "/refresh";
    public static final String KEYS = "/keys";
    public static final String KEY_REPORTS = "/key-reports";

    /** The time limit of a request that needs no long work. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final TlsDirectory directory;

    public AgentClient(Path directory) {
        this.directory = new TlsDirectory(directory);
    }

    /**
     * Calls one member.
     *
     * @throws StorageException that of the route, or {@code UNAVAILABLE}, after which the outcome
     *     is unknown
     */
    public Map<String, String> call(Machine member, String path, Map<String, String> fields) {
        try (AgentConnection connection =
                new AgentConnection(member.agent().orElseThrow(), TIMEOUT)) {
            return connection.post(
                    directory.machines().keysOf(member), directory.key(), path, fields);
        }
    }

    /** Calls the members in random order until one succeeds. The request must be repeatable. */
    public Map<String, String> callAny(String path, Map<String, String> fields) {
        List<Machine> members = new ArrayList<>(directory.machines().members());
        Collections.shuffle(members);
        return firstSuccess(members, member -> call(member, path, fields));
    }

    /** If all fail, throws the first refusal, or else all the reasons for unavailability. */
    static <T, R> R firstSuccess(List<T> members, Function<T, R> call) {
        List<StorageException> failures = new ArrayList<>();
        for (T member : members) {
            try {
                return call.apply(member);
            } catch (StorageException e) {
                failures.add(e);
            }
        }
        throw failures.stream()
                .filter(e -> e.code() != ErrorCode.UNAVAILABLE)
                .findFirst()
                .orElseGet(() ->
                        new StorageException(
                                ErrorCode.UNAVAILABLE,
                                failures.stream()
                                        .map(StorageException::getMessage)
                                        .distinct()
                                        .collect(Collectors.joining("; "))));
    }

    /** Makes members read the tables now. Returns, by name, why some have not confirmed that. */
    public Map<String, String> refresh(List<Machine> members) {
        return callAll(members, REFRESH, (_, _) -> {});
    }

    /**
     * Calls members in parallel, and passes on each reply. Returns, by name, why some have failed.
     */
    public Map<String, String> callAll(
            List<Machine> members, String path, BiConsumer<Machine, Map<String, String>> replies) {
        Map<String, String> failures = new ConcurrentHashMap<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Machine member : members) {
                threads.execute(() -> {
                    try {
                        replies.accept(member, call(member, path, Map.of()));
                    } catch (StorageException e) {
                        failures.put(member.name(), String.valueOf(e.getMessage()));
                    }
                });
            }
        }
        return new TreeMap<>(failures);
    }
}
