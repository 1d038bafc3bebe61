package io.ashlar.metadata.raft.transport;

import static io.ashlar.metadata.catalog.Cluster.catalog;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.ServerRow;
import org.junit.jupiter.api.Test;

final class ServerStreamsTest {

    private final ServerRow row = catalog(1).tables().servers().rows().getFirst();
    private final Holder process = new Holder(row.id(), row.nonce());
    private final ServerStreams streams = new ServerStreams();

    @Test
    void onlyTheLatestStreamOfTheSameProcessCounts() {
        streams.opened(new Holder(row.id(), row.nonce() + 1), "earlier");
        assertFalse(streams.has(row));

        streams.opened(process, "earlier");
        streams.opened(process, "latest");
        streams.closed(process, "earlier");
        assertTrue(streams.has(row));

        streams.closed(process, "latest");
        assertFalse(streams.has(row));
    }
}
