package io.ashlar.ops.host.relay;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.PublishedName;
import io.ashlar.ops.host.freeze.Freezer;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The volumes that this machine's processes hold. A grant ends when its process has no connection,
 * and has either exited or closed the volume. It never ends on a timer. Thread-safe.
 */
final class Grants {
    private static final Logger LOG = LoggerFactory.getLogger(Grants.class);

    private record Key(LocalProcess process, String volume) {}

    private final Freezer freezer;
    private final StateFiles<Grant.State> files;
    private final Map<Key, Grant> held = new HashMap<>();
    private final Set<Grant> ended = ConcurrentHashMap.newKeySet();

    /** Continues with the grants of the relay's last process. */
    Grants(Freezer freezer, Path directory) {
        this.freezer = freezer;
        this.files = new StateFiles<>(directory, "grant-", Grant.State.class);
        // A process that has opened a volume again has two, until the earlier one is released.
        files.read().stream()
                .sorted(
                        Comparator.comparing(state ->
                                state.export()
                                        .flatMap(PublishedName::of)
                                        .map(PublishedName::number)
                                        .orElse(Long.MAX_VALUE)))
                .forEach(state ->
                        Optional.ofNullable(
                                        held.put(
                                                new Key(state.process(), state.volume()),
                                                new Grant(freezer, files, state)))
                                .ifPresent(ended::add));
    }

    /** Returns a process's grant, which lasts at least until {@link #disconnect}. */
    synchronized Grant connect(LocalProcess process, String volume) {
        Grant grant =
                held.computeIfAbsent(
                        new Key(process, volume),
                        _ ->
                                new Grant(
                                        freezer,
                                        files,
                                        new Grant.State(
                                                volume,
                                                process,
                                                process.opener(),
                                                Optional.empty(),
                                                Optional.empty())));
        grant.connections++;
        return grant;
    }

    /** Whether a process has just started, or has waited for its disks ever since. */
    synchronized boolean isStarting(LocalProcess process) {
        return process.age().compareTo(Grant.START_TIME) < 0
                || held.entrySet().stream()
                        .anyMatch(entry ->
                                entry.getKey().process.equals(process)
                                        && entry.getValue().isOfStartingGuest());
    }

    /** Records that a connection has opened the volume, perhaps in place of one that had failed. */
    synchronized void opened(Grant grant) {
        grant.lost = Math.max(0, grant.lost - 1);
    }

    /**
     * Records the end of a connection.
     *
     * @param failed whether the process had the volume open through it, and has not closed it
     */
    synchronized void disconnect(Grant grant, boolean failed) {
        grant.connections--;
        grant.lost += failed ? 1 : 0;
    }

    /**
     * Gives back the volumes of the grants that have ended. What fails is tried again next time.
     */
    void sweep() {
        collectEnded();
        for (Grant grant : List.copyOf(ended)) {
            try {
                grant.release();
                ended.remove(grant);
            } catch (StorageException e) {
                LOG.warn(
                        "cannot release volume '{}' yet: {}",
                        grant.state().volume(),
                        e.getMessage());
                if (e.code() == ErrorCode.IN_USE) { // this machine may no longer use the volume
                    grant.forget();
                    ended.remove(grant);
                }
            }
        }
    }

    private synchronized void collectEnded() {
        held.entrySet()
                .removeIf(entry -> {
                    Grant grant = entry.getValue();
                    return grant.connections == 0
                            && (grant.lost == 0 || entry.getKey().process.hasExited())
                            && ended.add(grant);
                });
    }
}
