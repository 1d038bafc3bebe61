package io.ashlar.dataplane.forward;

import io.ashlar.dataplane.message.ForwardReply;
import io.ashlar.dataplane.message.ForwardRequest;
import io.ashlar.dataplane.message.PathStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The lease holder's side of the host paths in one forwarding session. It holds only paths that the
 * {@link ClaimTable} has accepted, so that table's limit also bounds it. Runs on the volume's loop.
 */
final class HostedPaths {

    private final Consumer<ForwardReply> send;
    private final Map<Long, PathRegistry.Entry> entries = new LinkedHashMap<>();

    HostedPaths(Consumer<ForwardReply> send) {
        this.send = send;
    }

    void add(PathRegistry registry, ForwardRequest.AddPath request) {
        long path = request.path();
        remove(path); // in case a faulty server uses a number twice
        PathRegistry.Entry entry =
                registry.entry(
                        new PathRegistry.Listener() {
                            @Override
                            public void changed(PathStatus status) {
                                if (entries.containsKey(path)) {
                                    send.accept(new ForwardReply.PathChanged(path, status));
                                }
                            }

                            @Override
                            public void refused() {
                                entries.remove(path);
                                send.accept(new ForwardReply.PathRefused(path));
                            }
                        });
        entries.put(path, entry);
        entry.register(request.host(), request.claimIfFree(), request.losses());
    }

    /** Returns a path, unless it was refused or removed. */
    Optional<PathRegistry.Entry> get(long path) {
        return Optional.ofNullable(entries.get(path));
    }

    void remove(long path) {
        Optional.ofNullable(entries.remove(path)).ifPresent(PathRegistry.Entry::unregister);
    }

    /** Releases the claims of a session that has ended. */
    void removeAll() {
        List<PathRegistry.Entry> all = List.copyOf(entries.values());
        entries.clear();
        all.forEach(PathRegistry.Entry::unregister);
    }
}
