package io.ashlar.ops.csi;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.ops.action.MetadataRequests;

/**
 * An adapter that lets the shared operations in {@code io.ashlar.ops.action} send their metadata
 * requests through the CSI driver's {@link Cluster}.
 */
record ClusterRequests(Cluster cluster) implements MetadataRequests {

    @Override
    public <A extends Answer> A ask(Query query, Class<A> expected) {
        return cluster.ask(query, expected);
    }

    @Override
    public <A extends Answer> A submit(Command command, Class<A> expected) {
        return cluster.submit(command, expected);
    }
}
