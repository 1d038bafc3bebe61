package io.ashlar.metadata.raft;

import io.ashlar.common.config.HostPort;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.conf.Parameters;

/**
 * A leader's last {@link Pulse} to each follower. While one beats, the same process answers it.
 * Thread-safe.
 */
final class FollowerPulses {
    private static final String KEY = FollowerPulses.class.getName();

    private final Map<HostPort, Pulse> pulses = new ConcurrentHashMap<>();

    /** Ratis takes these to where its senders are made. */
    Parameters into(Parameters parameters) {
        parameters.put(KEY, this, FollowerPulses.class);
        return parameters;
    }

    static FollowerPulses in(Parameters parameters) {
        return parameters.getNonNull(KEY, FollowerPulses.class);
    }

    void begun(HostPort follower, Pulse pulse) {
        pulses.put(follower, pulse);
    }

    Optional<Pulse> beating(HostPort follower) {
        return Optional.ofNullable(pulses.get(follower)).filter(Pulse::beats);
    }
}
