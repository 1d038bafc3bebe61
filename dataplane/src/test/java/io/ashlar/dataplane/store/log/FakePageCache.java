package io.ashlar.dataplane.store.log;

import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.file.DeviceFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.function.LongPredicate;

/** A page cache that holds the ranges of a file whose offsets pass a test. */
record FakePageCache(DeviceFile file, LongPredicate holds) implements CachedBytes {

    @Override
    public boolean read(int length, long at, Sink sink) {
        if (!holds.test(at)) {
            return false;
        }
        byte[] bytes = new byte[length];
        try {
            file.read(ByteBuffer.wrap(bytes), at);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        sink.take(bytes);
        return true;
    }

    @Override
    public boolean fetch(int length, long at, Sink sink) {
        return read(length, at, sink);
    }
}
