package io.ashlar.dataplane.server.control;

import io.ashlar.common.crypt.SealingKey;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.MachineNqn;
import io.ashlar.dataplane.nvme.auth.Credentials;
import io.ashlar.dataplane.nvme.auth.HostKey;
import io.ashlar.dataplane.nvme.auth.HostKeySource;
import io.ashlar.dataplane.nvme.auth.HostKeys;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.HostKeyPages;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Notice;
import io.ashlar.metadata.model.HostKeyRow;
import io.ashlar.metadata.model.HostKeyStatus;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This server's copy of the NVMe hosts' keys in the mapping tables. It stays in force while the
 * metadata group is down. One thread calls {@link #poll}; the other methods are thread-safe.
 */
public final class HostKeyCache implements HostKeySource {

    private static final Logger LOG = LoggerFactory.getLogger(HostKeyCache.class);

    private static final HostKeys REFUSED = new HostKeys(List.of(), List.of(), true);
    private static final Answer.HostKeyList NO_ROWS =
            new Answer.HostKeyList(List.of(), Optional.empty(), 0);

    private final HostKeyPages pages;
    private final Notices.Topic topic;
    private final Optional<Path> tlsDirectory;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    private Answer.HostKeyList table = NO_ROWS;
    private volatile Map<String, HostKeys> keys = Map.of();
    private volatile HostKeyStatus status = HostKeyStatus.NONE;
    private volatile boolean loaded;

    /** The rows that were decrypted. They stay usable if the sealing key's file is lost. */
    private final Map<HostKeyRow, HostKeys> unsealed = new HashMap<>();

    public HostKeyCache(MetadataClient client, Notices notices, Optional<Path> tlsDirectory) {
        this.pages = new HostKeyPages(client);
        this.topic = notices.topic(Notice::servers);
        this.tlsDirectory = tlsDirectory;
    }

    /** Whether {@link #poll} has work. Called by the same thread. */
    public boolean due() {
        return topic.changed() || status.unreadable() > 0;
    }

    /** Reads the table if a heartbeat has announced a change, and retries the unreadable keys. */
    public void poll() {
        if (status.unreadable() > 0) {
            update();
        }
        topic.ifChanged(() -> {
            table = pages.all();
            update();
            return true;
        });
    }

    private void update() {
        unsealed.keySet().retainAll(Set.copyOf(table.rows()));
        unseal(table.rows().stream().filter(row -> !unsealed.containsKey(row)).toList());
        Map<String, HostKeys> next = new HashMap<>();
        for (HostKeyRow row : table.rows()) {
            next.put(
                    row.host(),
                    unsealed.getOrDefault(row, row.required() ? REFUSED : HostKeys.NONE));
        }
        boolean changed = !next.equals(keys);
        keys = next;
        loaded = true;
        if (changed) {
            listeners.forEach(Runnable::run);
        }
        status = new HostKeyStatus(table.changes(), next.size() - unsealed.size());
    }

    private void unseal(List<HostKeyRow> rows) {
        if (rows.isEmpty()) {
            return;
        }
        attempt(() -> {
            SealingKey sealing = HostKey.sealingKey(tlsDirectory);
            rows.forEach(row -> attempt(() -> unsealed.put(row, unseal(sealing, row))));
        });
    }

    private void attempt(Runnable step) {
        try {
            step.run();
        } catch (StorageException e) {
            if (status.unreadable() == 0) {
                LOG.warn("{}", e.getMessage());
            }
        }
    }

    /**
     * Omits the DH-HMAC-CHAP secret of an optional key. The host may not have it yet, and Linux
     * removes a path when it is asked for a secret that it lacks.
     */
    private static HostKeys unseal(SealingKey sealing, HostKeyRow row) {
        List<HostKey> all =
                row.keys().stream()
                        .map(sealed -> HostKey.unseal(sealing, row.host(), sealed))
                        .toList();
        return new HostKeys(
                all.stream().map(HostKey::tls).toList(),
                all.stream()
                        .filter(_ -> row.required())
                        .map(key -> Credentials.parse(key.secret(), Optional.empty()))
                        .toList(),
                row.required());
    }

    public HostKeyStatus status() {
        return status;
    }

    /** The NQN of a machine is never open, not even after the machine was removed. */
    @Override
    public HostKeys keysOf(String host) {
        return keys.getOrDefault(host, MachineNqn.name(host).isPresent() ? REFUSED : HostKeys.NONE);
    }

    @Override
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public boolean isLoaded() {
        return loaded;
    }
}
