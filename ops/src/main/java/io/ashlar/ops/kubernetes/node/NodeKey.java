package io.ashlar.ops.kubernetes.node;

import io.ashlar.common.psk.TlsKey;
import io.ashlar.common.psk.TlsPsk;
import io.ashlar.metadata.model.HostKeyRow;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.host.HostKeyFile;
import io.ashlar.ops.host.NvmeHostKeys;
import io.ashlar.ops.kubernetes.publish.NvmeTarget;
import java.util.Optional;

/**
 * This node's host key, which it creates when it first needs it. The key is kept in memory, so that
 * volumes can be attached while the metadata group is down. Thread-safe.
 */
public final class NodeKey {

    /** How the node authenticates. */
    public enum Mode {
        OFF,
        DHCHAP,
        TLS
    }

    private record Key(HostKeyRow row, HostKeyFile file) {}

    private final Mode mode;
    private final String node;
    private final ClusterAccess cluster;
    private final NvmeKeyring keyring;
    private volatile Optional<Key> current = Optional.empty();

    public NodeKey(Mode mode, String node, ClusterAccess cluster) {
        this(mode, node, cluster, new NvmeKeyring.Local());
    }

    NodeKey(Mode mode, String node, ClusterAccess cluster, NvmeKeyring keyring) {
        this.mode = mode;
        this.node = node;
        this.cluster = cluster;
        this.keyring = keyring;
    }

    /** Reads the newest key, and returns its row if that awaits its confirmation. */
    Optional<HostKeyRow> refresh() {
        return mode == Mode.OFF
                ? Optional.empty()
                : Optional.of(fetch().row()).filter(row -> !row.confirmed());
    }

    private Key fetch() {
        NvmeHostKeys keys = new NvmeHostKeys(cluster);
        HostKeyRow row = keys.find(node).orElseGet(() -> keys.create(node, ""));
        Key key =
                current.filter(known -> known.row().equals(row))
                        .orElseGet(() -> new Key(row, keys.file(row)));
        current = Optional.of(key);
        return key;
    }

    /** Call it when all controllers have the row's newest key. */
    void confirm(HostKeyRow row) {
        new NvmeHostKeys(cluster).confirm(row, true);
    }

    /** Returns the credential for a publication. */
    NvmeCredential credential(NvmeTarget target) {
        if (mode == Mode.OFF) {
            return NvmeCredential.NONE;
        }
        HostKeyFile file = current.orElseGet(this::fetch).file();
        if (mode == Mode.DHCHAP) {
            return NvmeCredential.ofSecret(file.dhchapSecret());
        }
        TlsPsk psk =
                TlsKey.parse(file.tlsKey())
                        .derive(target.hostNqn(node), target.subsystem().toString());
        // A second copy would displace the first, whose controllers could then not reconnect.
        synchronized (keyring) {
            Integer serial = keyring.list().get(psk.identity().toString());
            return NvmeCredential.ofPsk(serial != null ? serial : keyring.add(psk));
        }
    }

    /** Removes the kernel's keys for a publication that has no controllers any more. */
    void release(NvmeTarget target) {
        if (mode == Mode.TLS) {
            String names = " %s %s ".formatted(target.hostNqn(node), target.subsystem());
            keyring.list()
                    .forEach((identity, serial) -> {
                        if (identity.contains(names)) {
                            keyring.remove(serial);
                        }
                    });
        }
    }
}
