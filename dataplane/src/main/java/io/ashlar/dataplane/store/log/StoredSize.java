package io.ashlar.dataplane.store.log;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.store.log.format.BlockCodec;
import io.ashlar.dataplane.store.log.state.Segments;
import java.io.IOException;
import java.util.Optional;

/** Computes the space that a device counts for a block of a compressed volume. Thread-safe. */
public final class StoredSize {

    private static final Optional<String> UNAVAILABLE = load();

    private StoredSize() {}

    private static Optional<String> load() {
        try {
            BlockCodec.load();
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(Reason.of(e));
        }
    }

    /** Throws {@code IO} unless this process can compress. */
    public static void requireCodec() {
        if (UNAVAILABLE.isPresent()) {
            throw new StorageException(ErrorCode.IO, UNAVAILABLE.get());
        }
    }

    /** Returns the space of a block; its plain size if this process cannot compress. */
    public static int of(byte[] block) {
        return UNAVAILABLE.isPresent()
                ? Blocks.SIZE
                : Blocks.SIZE - Segments.saving(BlockCodec.encodedLength(block));
    }
}
