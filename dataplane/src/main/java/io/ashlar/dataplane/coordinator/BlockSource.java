package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.Payload;
import io.ashlar.dataplane.volume.Reply;

/** A source of immutable blocks, such as the snapshot that a clone inherits from. */
public interface BlockSource {

    /** Reads {@code count} blocks. Blocks beyond the end of the source read as zeros. */
    void read(long first, int count, Reply<Payload> reply);

    /** Returns the block status of {@code count} blocks, as {@code PageImage} kinds. */
    void survey(long first, int count, Reply<byte[]> reply);
}
