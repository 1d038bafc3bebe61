package io.ashlar.ops.health.notify;

import io.ashlar.common.error.Reason;
import io.ashlar.common.file.DurableFile;
import io.ashlar.metadata.model.ReceiverRow;
import io.ashlar.ops.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/**
 * What a peer needs to report a lost quorum after a restart. Until a leader exists, its tables are
 * those of its last checkpoint, and may lack receivers. It is stored as JSON in the peer's
 * directory. The file is a cache: a peer works without it.
 *
 * @param toldOfQuorum the receivers to which this peer has reported a lost quorum, and not its end
 */
record PeerMemory(String cluster, List<ReceiverRow> receivers, Set<UUID> toldOfQuorum) {

    static final PeerMemory NONE = new PeerMemory("", List.of(), Set.of());

    private static final String FILE = "notifications.json";

    private static final Logger LOG = LoggerFactory.getLogger(PeerMemory.class);

    PeerMemory {
        Objects.requireNonNull(cluster);
        receivers = List.copyOf(receivers);
        toldOfQuorum = Set.copyOf(toldOfQuorum);
    }

    static PeerMemory read(Path directory) {
        Path file = directory.resolve(FILE);
        try {
            return Files.exists(file)
                    ? Json.MAPPER.readValue(file.toFile(), PeerMemory.class)
                    : NONE;
        } catch (JacksonException _) { // its message may quote a secret
            LOG.warn("{} is unreadable, and is ignored", file);
            return NONE;
        }
    }

    void write(Path directory) {
        Path file = directory.resolve(FILE);
        try {
            if (receivers.isEmpty()) {
                Files.deleteIfExists(file);
            } else {
                DurableFile.replace(file, Json.line(this));
            }
        } catch (IOException e) {
            LOG.warn("cannot write {}: {}", file, Reason.of(e));
        }
    }
}
