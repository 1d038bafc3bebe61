package io.ashlar.ops.host.freeze;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.Consistency;
import io.ashlar.common.time.Polling;
import io.ashlar.dataplane.volume.OwnerRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Freezes volumes together for their snapshots, and reports what that has achieved. All hooks run
 * before any file system is frozen, because a database may need each of its volumes to prepare one.
 * Not thread-safe.
 */
final class FreezeRound {
    private static final Logger LOG = LoggerFactory.getLogger(FreezeRound.class);

    /** Long enough for the election of a new leader. */
    private static final Duration REPORT_TIMEOUT = Duration.ofMinutes(1);

    private final Consumer<OwnerRequest.ReportFreeze> cluster;
    private final FreezeScript script;
    private final List<FreezeRequest> requests;

    /** The runs that have frozen something, by their arguments. */
    private final Map<List<String>, FreezeScript.Run> frozen = new HashMap<>();

    private Optional<String> failure = Optional.empty();

    FreezeRound(
            Consumer<OwnerRequest.ReportFreeze> cluster,
            FreezeScript script,
            List<FreezeRequest> requests) {
        this.cluster = cluster;
        this.script = script;
        this.requests = requests;
    }

    void run() {
        Map<FreezeRequest, List<String>> hookOf = new HashMap<>();
        requests.forEach(request ->
                script.hookOf(request.volume().grant().volume())
                        .ifPresent(hook -> hookOf.put(request, hook)));
        Set<List<String>> hooks = Set.copyOf(hookOf.values());
        freeze(hooks);
        Map<FreezeRequest, Set<List<String>>> targetsOf = new HashMap<>();
        requests.forEach(
                request -> attempt(() -> targetsOf.put(request, request.volume().targets())));
        Set<List<String>> users =
                targetsOf.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
        freeze(users);
        Function<FreezeRequest, Consistency> reached =
                request ->
                        reached(
                                hookOf.containsKey(request),
                                targetsOf.getOrDefault(request, Set.of()));
        Map<FreezeRequest, String> late = new ConcurrentHashMap<>();
        boolean proceeds = failure.isEmpty();
        if (proceeds) {
            inParallel(request ->
                    awaitTaken(request, reached.apply(request))
                            .ifPresent(why -> late.put(request, why)));
        }
        thaw(users);
        thaw(hooks);
        inParallel(request -> {
            Optional<String> why = failure.or(() -> Optional.ofNullable(late.get(request)));
            if (!proceeds || reached.apply(request) != Consistency.CRASH) {
                report(
                        request,
                        why.isPresent() ? Consistency.CRASH : reached.apply(request),
                        why.orElse(""));
            }
        });
    }

    /**
     * A hook alone suffices for a volume without file systems, but not for a guest without an
     * agent.
     */
    private Consistency reached(boolean hasHook, Set<List<String>> targets) {
        if (!frozen.keySet().containsAll(targets)) {
            return Consistency.CRASH;
        }
        return hasHook
                ? Consistency.APPLICATION
                : targets.isEmpty() ? Consistency.CRASH : Consistency.FILE_SYSTEM;
    }

    private void freeze(Set<List<String>> targets) {
        Map<List<String>, FreezeScript.Run> runs = new HashMap<>();
        for (List<String> target : targets) {
            if (failure.isEmpty()) {
                attempt(() -> runs.put(target, script.start(target)));
            }
        }
        runs.forEach((target, run) ->
                attempt(() -> {
                    if (run.awaitFrozen()) {
                        frozen.put(target, run);
                    }
                }));
    }

    private void thaw(Set<List<String>> targets) {
        List<FreezeScript.Run> runs =
                targets.stream().map(frozen::get).filter(Objects::nonNull).toList();
        runs.forEach(run -> attempt(run::thaw));
        runs.forEach(run -> attempt(run::awaitThawed));
    }

    private void attempt(Runnable step) {
        try {
            step.run();
        } catch (StorageException e) {
            failure = failure.or(() -> Optional.of(String.valueOf(e.getMessage())));
        }
    }

    /**
     * Lets a snapshot proceed. Returns why it may not have been taken, if it depends on the freeze.
     */
    private Optional<String> awaitTaken(FreezeRequest request, Consistency reached) {
        try {
            cluster.accept(
                    new OwnerRequest.ReportFreeze(
                            request.export(),
                            request.snapshot(),
                            reached == Consistency.CRASH ? reached : Consistency.FROZEN,
                            ""));
            return Optional.empty();
        } catch (StorageException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private void report(FreezeRequest request, Consistency result, String why) {
        if (!why.isEmpty()) {
            LOG.warn("a snapshot of {} is only crash-consistent: {}", request.export(), why);
        }
        try {
            Polling.retry(
                    REPORT_TIMEOUT,
                    Set.of(ErrorCode.UNAVAILABLE),
                    () ->
                            cluster.accept(
                                    new OwnerRequest.ReportFreeze(
                                            request.export(), request.snapshot(), result, why)));
        } catch (StorageException e) {
            LOG.warn("cannot report the freeze of {}: {}", request.export(), e.getMessage());
        }
    }

    private void inParallel(Consumer<FreezeRequest> action) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            requests.forEach(request -> threads.execute(() -> action.accept(request)));
        }
    }
}
