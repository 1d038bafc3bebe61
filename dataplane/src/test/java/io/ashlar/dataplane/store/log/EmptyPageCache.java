package io.ashlar.dataplane.store.log;

import io.ashlar.dataplane.store.file.AsyncReader;
import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.file.DeviceFile;
import java.util.Optional;
import java.util.function.Function;

/** Makes every read miss the page cache, and supplies the reader for direct reads. */
record EmptyPageCache(Function<DeviceFile, AsyncReader> reader)
        implements FaultyFiles.Fault, CachedBytes {
    @Override
    public Optional<AsyncReader> asyncReader(DeviceFile file) {
        return Optional.of(reader.apply(file));
    }

    @Override
    public Optional<CachedBytes> cached(String name, DeviceFile file, long length) {
        return Optional.of(this);
    }

    @Override
    public boolean read(int length, long at, CachedBytes.Sink sink) {
        return false;
    }

    @Override
    public boolean fetch(int length, long at, CachedBytes.Sink sink) {
        return false;
    }
}
