package io.ashlar.dataplane.nbd.protocol;

import io.ashlar.common.id.VolumeId;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;

/**
 * The data of the option {@link OptionCode#SERVE_SOURCE}.
 *
 * @param token the secret of the runner's claim in the mapping tables
 */
public record SourceOffer(VolumeId volume, UUID token) {

    private static final int BYTES = 24;

    static Optional<SourceOffer> parse(byte[] data) {
        ByteBuffer in = ByteBuffer.wrap(data);
        return data.length != BYTES || in.getLong(0) <= 0
                ? Optional.empty()
                : Optional.of(
                        new SourceOffer(
                                new VolumeId(in.getLong()), new UUID(in.getLong(), in.getLong())));
    }

    /** Returns the option's data. */
    public byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .putLong(volume.value())
                .putLong(token.getMostSignificantBits())
                .putLong(token.getLeastSignificantBits())
                .array();
    }
}
