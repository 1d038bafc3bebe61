package io.ashlar.ops.cluster;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.crypt.SealingKey;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.nvme.auth.HostKey;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.HostKeyRow;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Gives an operation that copies volume data, such as a backup, access to both the metadata group
 * and the storage servers.
 */
public interface ClusterAccess extends MetadataClient {

    /** Returns the certificates for connections to the cluster, if it uses TLS. */
    Optional<TlsFiles> tls();

    /** Returns the key that encrypts the secrets in the mapping tables, if this process has it. */
    default Optional<SealingKey> sealingKey() {
        return tls().map(TlsFiles::directory).flatMap(SealingKey::in);
    }

    /**
     * Throws if a user has cancelled this work. Call it before a step that changes or deletes data.
     */
    default void checkNotCancelled() {}

    /** False for a command that runs without a cluster. Its requests then fail. */
    default boolean isConfigured() {
        return true;
    }

    /** Whether a refusal may advise options that only the command line has. */
    default boolean hasCommandLineOptions() {
        return true;
    }

    /**
     * Returns the key that seals the keys of NVMe hosts. It is tried on a stored one first, because
     * no server could read what a wrong key seals.
     */
    default SealingKey verifiedSealingKey() {
        SealingKey sealing = HostKey.sealingKey(tls().map(TlsFiles::directory));
        for (HostKeyRow row : ask(new Query.ListHostKeys("", 1), Answer.HostKeyList.class).rows()) {
            try {
                HostKey _ = HostKey.unseal(sealing, row.host(), row.sealed());
            } catch (StorageException e) {
                // Its message names a host that may be another tenant's.
                throw new StorageException(
                        e.code(),
                        "this machine's sealing.key does not decrypt the existing host keys: all machines need the same file",
                        e);
            }
        }
        return sealing;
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
