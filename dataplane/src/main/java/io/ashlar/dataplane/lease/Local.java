package io.ashlar.dataplane.lease;

import io.ashlar.common.crypt.BlockCipher;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.metadata.model.VolumeRow;

/**
 * What every part of a server knows of itself.
 *
 * @param cluster to which it belongs
 * @param server its name
 * @param nonce of this process
 * @param timing the protocol's times
 * @param copies how much it may copy to mirrors that are not in sync
 * @param keys that unwrap those of encrypted volumes
 */
public record Local(
        ClusterId cluster,
        ServerId server,
        long nonce,
        Timing timing,
        CopyShare copies,
        MasterKeys keys) {

    /**
     * What stands between a volume's clients and its mirrors, for one thread.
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
