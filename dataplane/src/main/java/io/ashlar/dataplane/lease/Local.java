package io.ashlar.dataplane.lease;

import io.ashlar.common.crypt.BlockCipher;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.metadata.model.VolumeRow;

/**
 * The identity and settings of the local server process.
 *
 * @param cluster the id of the server's cluster
 * @param server the server's name
 * @param nonce a random number that distinguishes this process from other processes of the same
 *     server
 * @param timing the protocol's timeouts
 * @param copies the server's bandwidth for resyncs and clone copies
 * @param keys the master keys that unwrap the keys of encrypted volumes
 */
public record Local(
        ClusterId cluster,
        ServerId server,
        long nonce,
        Timing timing,
        CopyShare copies,
        MasterKeys keys) {

    /**
     * Returns the cipher for a volume's blocks, for use on one thread.
     *
     * @throws io.ashlar.common.error.StorageException {@code LOCKED} if its key cannot be unwrapped
     */
    public BlockCipher cipher(VolumeRow volume) {
        return volume.policy()
                .key()
                .map(key -> keys.unwrap(key, "volume '" + volume.name() + "'").cipher())
                .orElse(BlockCipher.NONE);
    }
}
