package io.ashlar.metadata.raft;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.value.Copy;
import io.ashlar.metadata.catalog.periodic.SlowDevices;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The configuration of a metadata peer.
 *
 * @param id this peer's id in {@code peers}
 * @param peers all peers of the group, including this one; there are 1, 3 or 5
 * @param directory the directory for this peer's log, tables and snapshots
 * @param sessionTerm how long a server's session lasts without a heartbeat; at least 100 ms
 * @param snapshotEvery the number of log entries between snapshots
 * @param keepEntries the number of log entries kept when the log is purged, so that a lagging peer
 *     can catch up without a snapshot
 * @param tls the files for mutual TLS with other peers and with clients
 * @param listen the address to listen on, if it is not this peer's address in {@code peers}
 * @param latencyWindow the shortest window in which device latencies are compared to find slow
 *     devices
 */
public record PeerConfig(
        String id,
        List<PeerAddress> peers,
        Path directory,
        Duration sessionTerm,
        long snapshotEvery,
        long keepEntries,
        Optional<TlsFiles> tls,
        Optional<HostPort> listen,
        Duration latencyWindow) {

    /** The default session timeout. */
    public static final Duration DEFAULT_SESSION_TERM = Duration.ofSeconds(2);

    /** Checks that the peers are distinct and include {@code id}. */
    public PeerConfig {
        peers = List.copyOf(peers);
        Set<Object> seen = new HashSet<>();
        for (PeerAddress peer : peers) {
            if (!seen.add(peer.id()) || !seen.add(peer.address())) {
                throw new IllegalArgumentException(
                        "peer " + peer + " has the same id or address as another peer");
            }
        }
        if (!seen.contains(id)) {
            throw new IllegalArgumentException(
                    "peer id '" + id + "' is not in the list " + PeerAddress.format(peers));
        }
        if (sessionTerm.toMillis() < 100) {
            throw new IllegalArgumentException("session term below 100 ms: " + sessionTerm);
        }
    }

    /**
     * Returns a configuration with the default session term and log limits.
     *
     * @param peers the group's peers, as {@code id@host:port,...}
     */
    public static PeerConfig of(String id, String peers, Path directory) {
        // Keep 10,000 entries. With fewer, the bug RATIS-2500 could occur, and a peer would need a
        // snapshot after each short outage.
        return new PeerConfig(
                id,
                PeerAddress.parseList(peers),
                directory,
                DEFAULT_SESSION_TERM,
                20_000,
                10_000,
                Optional.empty(),
                Optional.empty(),
                SlowDevices.INTERVAL);
    }

    /** Returns a copy with another session term. */
    public PeerConfig withSessionTerm(Duration term) {
        return copy().with(PeerConfig::sessionTerm, term).build();
    }

    /** Returns a copy with another snapshot interval and number of kept entries. */
    public PeerConfig withLog(long snapshotAfter, long keep) {
        return copy().with(PeerConfig::snapshotEvery, snapshotAfter)
                .with(PeerConfig::keepEntries, keep)
                .build();
    }

    /** Returns a copy with another window for device latencies. */
    public PeerConfig withLatencyWindow(Duration window) {
        return copy().with(PeerConfig::latencyWindow, window).build();
    }

    /** Returns a copy with other TLS files, or without TLS. */
    public PeerConfig withTls(Optional<TlsFiles> files) {
        return copy().with(PeerConfig::tls, files).build();
    }

    /** Returns a copy with another address to listen on. */
    public PeerConfig withListen(Optional<HostPort> address) {
        return copy().with(PeerConfig::listen, address).build();
    }

    public HostPort listenAddress() {
        return listen.orElseGet(() -> self().address());
    }

    /** Returns this peer's entry in {@code peers}. */
    PeerAddress self() {
        return peers.stream().filter(p -> p.id().equals(id)).findFirst().orElseThrow();
    }

    private Copy<PeerConfig> copy() {
        return Copy.of(PeerConfig.class, this);
    }
}
