package io.ashlar.ops.cluster;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;

/** The earlier name of {@link MetadataClient}, for the callers that still use it. */
public interface MetadataRequests extends MetadataClient {

    /** Sends all requests through one open client. */
    static MetadataRequests over(MetadataClient metadata) {
        return new MetadataRequests() {
            @Override
            public Answer ask(Query query) {
                return metadata.ask(query);
            }

            @Override
            public Answer submit(Command command) {
                return metadata.submit(command);
            }

            @Override
            public void close() {}
        };
    }
}
