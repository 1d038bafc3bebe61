package io.ashlar.dataplane.store.log.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.log.format.BlockTag;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BlockReadTest {

    @Test
    void allOfAShortReadIsPrefetchedAlthoughItsTagsMakeItLongerThanOneFetch() {
        int blocks = CachedBytes.MOST / Blocks.SIZE;
        int stride = Blocks.SIZE + BlockTag.BYTES;
        BlockRead read = new BlockRead((_, _) -> 0, blocks);
        for (int i = 0; i < blocks; i++) {
            read.addTagged(i, (i + 1L) * stride, Blocks.SIZE, i);
        }
        List<Integer> fetched = new ArrayList<>();
        CachedBytes empty =
                new CachedBytes() {
                    @Override
                    public boolean read(int length, long at, Sink sink) {
                        return false;
                    }

                    @Override
                    public boolean fetch(int length, long at, Sink sink) {
                        fetched.add(length);
                        return false;
                    }
                };

        assertFalse(read.fetch(empty));
        assertEquals(List.of((blocks - 1) * stride, stride), fetched);
    }
}
