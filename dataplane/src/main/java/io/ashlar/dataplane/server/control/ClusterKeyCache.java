package io.ashlar.dataplane.server.control;

import io.ashlar.common.crypt.MasterKey;
import io.ashlar.common.crypt.SealingKey;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Notice;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.model.EncryptionRow;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This server's copy of the cluster's master keys. A loaded key stays usable while the metadata
 * group is down, and if the sealing key changes. One thread at a time calls {@link #poll}.
 */
public final class ClusterKeyCache {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterKeyCache.class);

    private final MetadataClient client;
    private final Notices.Topic topic;
    private final Path tlsDirectory;
    private final List<MasterKey> keys = new CopyOnWriteArrayList<>();
    private EncryptionRow row = EncryptionRow.NONE;
    private boolean warned;

    public ClusterKeyCache(MetadataClient client, Notices notices, Path tlsDirectory) {
        this.client = client;
        this.topic = notices.topic(Notice::servers);
        this.tlsDirectory = tlsDirectory;
    }

    /** Returns the loaded keys. Thread-safe. */
    public List<MasterKey> keys() {
        return keys;
    }

    /** Whether {@link #poll} has work. */
    public boolean due() {
        return topic.changed() || !missing().isEmpty();
    }

    /** Reads the keys if a heartbeat has announced a change, and retries the unreadable ones. */
    public void poll() {
        topic.ifChanged(() -> {
            row =
                    Rejections.ifSupported(() ->
                                    client.ask(new Query.ReadMasterKeys(), Answer.Encryption.class)
                                            .row())
                            .orElse(EncryptionRow.NONE);
            return true;
        });
        for (EncryptionRow.Key key : missing()) {
            try {
                SealingKey sealing =
                        SealingKey.in(tlsDirectory)
                                .orElseThrow(() ->
                                        StorageException.invalid(
                                                "the cluster's master keys need its %s in %s"
                                                        .formatted(SealingKey.FILE, tlsDirectory)));
                keys.add(MasterKey.unseal(sealing, key.id(), key.sealed()));
            } catch (StorageException e) {
                if (!warned) {
                    LOG.warn("{}", e.getMessage());
                }
            }
        }
        warned = !missing().isEmpty();
    }

    private List<EncryptionRow.Key> missing() {
        return row.keys().stream()
                .filter(key -> keys.stream().noneMatch(known -> known.id().sameKey(key.id())))
                .toList();
    }
}
