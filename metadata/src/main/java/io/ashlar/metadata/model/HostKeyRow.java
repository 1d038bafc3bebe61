package io.ashlar.metadata.model;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A row of the table of NVMe hosts' keys.
 *
 * @param host the host's NQN
 * @param prefix only volumes under it can be published to the host, so a token that covers it may
 *     have the key
 * @param sealed the key, encrypted with the sealing key
 * @param previous the key that is being replaced, and still works
 * @param required false while a host that had volumes before its key may connect without it
 */
public record HostKeyRow(
        String host, String prefix, String sealed, Optional<String> previous, boolean required) {

    /** The maximum number of hosts with keys. */
    public static final int MAX_HOSTS = 10_000;

    /** Whether the host can connect only with its newest key. */
    public boolean confirmed() {
        return required && previous.isEmpty();
    }

    /** Returns the sealed keys that work, the newest first. */
    public List<String> keys() {
        return Stream.concat(Stream.of(sealed), previous.stream()).toList();
    }
}
