package io.ashlar.ops.api.job;

import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.volume.VolumeCreation;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The files and backup stores that the operator has given to an API instance. Callers can name none
 * of their own, so a token gives no access to the instance's files or network.
 *
 * @param masterKey the master key file, for new encrypted volumes
 * @param stores the canonical locations of the backup stores, by name
 * @param backupKey the file with the key that encrypts all backups
 */
public record ApiSettings(
        Optional<Path> masterKey, Map<String, String> stores, Optional<Path> backupKey) {

    /** Copies the map. */
    public ApiSettings {
        stores = Map.copyOf(stores);
    }

    /** Generates the key of a new volume, if it is to be encrypted. */
    public Optional<WrappedKey> newKey(MetadataClient cluster, boolean encrypted) {
        if (!encrypted) {
            return Optional.empty();
        }
        return Optional.of(
                VolumeCreation.newKey(masterKey)
                        .or(() -> VolumeCreation.clusterKey(cluster, true))
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.LOCKED,
                                        "this API instance cannot create encrypted volumes: run 'ashlar settings --encryption on', or start it with --master-key FILE")));
    }

    /** Looks up the stores that a request may use. */
    public OfferedStores offered(Call call) {
        return OfferedStores.of(this, call.cluster());
    }
}
