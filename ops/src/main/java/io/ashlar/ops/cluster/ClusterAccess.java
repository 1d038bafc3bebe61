package io.ashlar.ops.cluster;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Gives an operation that copies volume data, such as a backup, access to both the metadata group
 * and the storage servers.
 */
public interface ClusterAccess extends MetadataClient {

    /** Returns the certificates for connections to the cluster, if it uses TLS. */
    Optional<TlsFiles> tls();

    /**
     * Throws if a user has cancelled this work. Call it before a step that changes or deletes data.
     */
    default void checkNotCancelled() {}

    /** Whether a refusal may advise options that only the command line has. */
    default boolean hasCommandLineOptions() {
        return true;
    }

    /** Adds the certificates to a client, which stays open when the result is closed. */
    static ClusterAccess over(MetadataClient metadata, Supplier<Optional<TlsFiles>> tls) {
        return new ClusterAccess() {
            @Override
            public Answer submit(Command command) {
                return metadata.submit(command);
            }

            @Override
            public Answer ask(Query query) {
                return metadata.ask(query);
            }

            @Override
            public void close() {}

            @Override
            public Optional<TlsFiles> tls() {
                return tls.get();
            }
        };
    }
}
