package io.ashlar.ops.action;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.id.ClusterId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.cluster.MetadataRequests;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Gives an operation that copies volume data, such as a backup, access to both the metadata group
 * and the storage servers. It must stay in this package, because a frozen method of the CSI driver
 * returns it.
 */
public interface ClusterAccess extends MetadataRequests {

    /** Runs {@code work} with a metadata client, which is valid only until it returns. */
    <R> R withClient(Function<MetadataClient, R> work);

    /** Returns the certificates for connections to the cluster, if it uses TLS. */
    Optional<TlsFiles> tls();

    /**
     * Throws if a user has cancelled this work. Call it before a step that changes or deletes data.
     */
    default void checkNotCancelled() {}

    @Override
    default <A extends Answer> A ask(Query query, Class<A> expected) {
        return withClient(metadata -> Answers.expect(metadata.ask(query), expected));
    }

    @Override
    default <A extends Answer> A submit(Command command, Class<A> expected) {
        return withClient(metadata -> Answers.expect(metadata.submit(command), expected));
    }

    /** Reads the cluster's id. */
    default ClusterId clusterId() {
        return ask(new Query.ShowStatus(true), Answer.Status.class).cluster();
    }

    /** Lists all volumes, with their health if {@code health} is set. */
    default Answer.Volumes volumes(boolean health) {
        return withClient(metadata -> Answers.volumePages(metadata).all(health));
    }

    /** Sends all requests through one open client. */
    static ClusterAccess over(MetadataClient metadata, Supplier<Optional<TlsFiles>> tls) {
        return new ClusterAccess() {
            @Override
            public <R> R withClient(Function<MetadataClient, R> work) {
                return work.apply(metadata);
            }

            @Override
            public Optional<TlsFiles> tls() {
                return tls.get();
            }
        };
    }
}
