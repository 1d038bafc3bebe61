package io.ashlar.dataplane.server.recovery;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import java.util.List;

/** Sends the queries that select the mirrors which a recovery may need. */
final class MirrorQueries {

    private MirrorQueries() {}

    /**
     * Returns the selected mirrors.
     *
     * @throws StorageException if the query fails
     */
    static List<MirrorId> ask(MetadataClient client, Query query) {
        return switch (client.ask(query)) {
            case Answer.Mirrors found -> found.mirrors();
            case Answer.Rejected no -> throw new StorageException(no.code(), no.message());
            case Answer other -> throw new IllegalStateException("unexpected answer: " + other);
        };
    }
}
