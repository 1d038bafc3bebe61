package io.ashlar.dataplane.forward;

import io.ashlar.dataplane.message.ForwardRequest;
import io.ashlar.dataplane.message.PathStatus;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.HostIdentity;
import io.ashlar.dataplane.volume.HostLosses;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The forwarding server's side of the host paths in one session. It numbers the paths, and
 * translates between their calls and messages. Runs on the volume's loop.
 */
final class ForwardedPaths {

    private final Consumer<ForwardRequest> send;
    private final Map<Long, PathRegistry.Listener> listeners = new HashMap<>();
    private long lastPath;

    /** Creates an instance that sends without flow control; each path sends few messages. */
    ForwardedPaths(Consumer<ForwardRequest> send) {
        this.send = send;
    }

    /** Returns the registry for one client of the session. */
    PathRegistry registry(ForwardedVolume client) {
        return new PathRegistry() {
            @Override
            public Entry entry(Listener listener) {
                return new Path(++lastPath, listener);
            }

            @Override
            public AttachedVolume under(long claim) {
                return client.under(claim);
            }
        };
    }

    void changed(long path, PathStatus status) {
        PathRegistry.Listener listener = listeners.get(path);
        if (listener != null) {
            listener.changed(status);
        }
    }

    void refused(long path) {
        PathRegistry.Listener listener = listeners.remove(path);
        if (listener != null) {
            listener.refused();
        }
    }

    private final class Path implements PathRegistry.Entry {

        private final long number;
        private final PathRegistry.Listener listener;

        Path(long number, PathRegistry.Listener listener) {
            this.number = number;
            this.listener = listener;
        }

        @Override
        public void register(HostIdentity host, boolean claimIfFree, HostLosses losses) {
            listeners.put(number, listener);
            send.accept(new ForwardRequest.AddPath(number, host, claimIfFree, losses));
        }

        @Override
        public void claim() {
            send.accept(new ForwardRequest.Claim(number));
        }

        @Override
        public void told(long loss) {
            send.accept(new ForwardRequest.LossTold(number, loss));
        }

        @Override
        public void unregister() {
            if (listeners.remove(number) != null) {
                send.accept(new ForwardRequest.RemovePath(number));
            }
        }
    }
}
