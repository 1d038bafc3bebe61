package io.ashlar.dataplane.server.control;

import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;

/**
 * Reads the registered servers and devices from the metadata group, and throws an exception if the
 * group does not return them.
 */
public final class ServerList {

    private ServerList() {}

    /**
     * Queries the metadata group.
     *
     * @throws StorageException if the group is unavailable or refuses
     */
    public static Answer.Servers read(MetadataClient client) {
        return switch (client.ask(new Query.ListServers())) {
            case Answer.Servers found -> found;
            case Answer.Rejected no -> throw new StorageException(no.code(), no.message());
            case Answer other ->
                    throw new IllegalStateException("unexpected answer to ListServers: " + other);
        };
    }
}
