package io.ashlar.dataplane.store.file;

import io.ashlar.common.error.Reason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A device file backed by a {@code FileChannel}, with optional direct I/O.
 *
 * <p>The class tracks the file's length itself, because calling {@code stat} would slow down syncs.
 * After a {@code stat} call, the file system records a fine-grained timestamp for the next write,
 * and the next sync must then write the inode too.
 */
final class ChannelFile implements DeviceFile {

    private static final Logger LOG = LoggerFactory.getLogger(ChannelFile.class);

    /**
     * The maximum transfer for heap buffers: the JDK allocates a direct buffer of the same size.
     */
    private static final int PIECE = 1 << 20;

    private final Path path;
    private final FileChannel channel;
    private final Headroom headroom;
    private volatile long length;
    private Optional<ByteSource> onDisk = Optional.empty();
    private volatile Optional<DirectWriter> directWriter = Optional.empty();
    private Optional<CachedFile> cached = Optional.empty();
    private Optional<DirectBatchReader> batchReader = Optional.empty();
    private Optional<NativeFile> asyncFile = Optional.empty();

    ChannelFile(Path path, FileChannel channel, Headroom headroom) throws IOException {
        this.headroom = headroom;
        this.path = path;
        this.channel = channel;
        this.length = channel.size();
    }

    @Override
    public long size() {
        return length;
    }

    @Override
    public void write(ByteBuffer source, long at) throws IOException {
        settle();
        writeCached(source, at);
    }

    private void writeCached(ByteBuffer source, long at) throws IOException {
        long to = at;
        while (source.hasRemaining()) {
            int n = writePiece(source, to);
            source.position(source.position() + n);
            to += n;
        }
        grown(to);
    }

    /**
     * Writes part of a buffer. After a failure it frees some of the reserved space ({@code
     * Headroom}) and retries, for as long as any is left. Java reports ENOSPC only as localized
     * text, so every error is treated as if the file system were full.
     */
    private int writePiece(ByteBuffer source, long at) throws IOException {
        while (true) {
            try {
                return channel.write(piece(source), at);
            } catch (IOException e) {
                if (!channel.isOpen() || !headroom.release()) {
                    throw e;
                }
            }
        }
    }

    @Override
    public boolean keepHeadroom(long bytes) {
        return headroom.keep(bytes);
    }

    private synchronized void grown(long to) {
        length = Math.max(length, to);
    }

    @Override
    public WriteBehind uncached() {
        if (directWriter.isEmpty()) {
            directWriter =
                    ifSupported(
                            "direct writes",
                            () ->
                                    new DirectWriter(
                                            new KernelQueue(path),
                                            this::writeCached,
                                            System::nanoTime));
        }
        return directWriter.<WriteBehind>map(Uncached::new).orElse(WriteBehind.through(this));
    }

    private interface Opener<T> {
        T open() throws IOException;
    }

    private <T> Optional<T> ifSupported(String what, Opener<T> opener) {
        try {
            return Optional.of(opener.open());
        } catch (IOException | LinkageError e) {
            LOG.debug(
                    "{} are unavailable for {}, using the page cache: {}",
                    what,
                    path,
                    Reason.of(e));
            return Optional.empty();
        }
    }

    private void settle() throws IOException {
        if (directWriter.isPresent()) {
            directWriter.get().settle();
        }
    }

    private boolean isInFlight(long at, int bytes) {
        return directWriter.isPresent() && directWriter.get().isInFlight(at, bytes);
    }

    private int readSettled(ByteSource way, ByteBuffer target, long at) throws IOException {
        if (isInFlight(at, target.remaining())) {
            settle();
        }
        return way.read(target, at);
    }

    @Override
    public boolean reserve(long at, long length) {
        if (headroom.isDepleted()) {
            return false; // the free space is reserved for overwrites
        }
        try (NativeFile file = NativeFile.openToWrite(path)) {
            return file.reserve(at, length);
        } catch (IOException | LinkageError e) {
            return true; // cannot preallocate; a later write will report ENOSPC
        }
    }

    @Override
    public void truncate(long shorter) throws IOException {
        settle();
        channel.truncate(shorter);
        length = shorter;
    }

    @Override
    public long reserved() {
        try (NativeFile file = NativeFile.openToWrite(path)) {
            return file.reserved();
        } catch (IOException | LinkageError e) {
            return length;
        }
    }

    @Override
    public int read(ByteBuffer target, long at) throws IOException {
        return readSettled(this::readCached, target, at);
    }

    private int readCached(ByteBuffer target, long at) throws IOException {
        int total = 0;
        while (target.hasRemaining()) {
            int n = channel.read(piece(target), at + total);
            if (n < 0) {
                break;
            }
            target.position(target.position() + n);
            total += n;
        }
        return total;
    }

    private static ByteBuffer piece(ByteBuffer whole) {
        ByteBuffer piece = whole.duplicate();
        return whole.isDirect()
                ? piece
                : piece.limit(whole.position() + Math.min(PIECE, whole.remaining()));
    }

    @Override
    public ByteSource onDisk() {
        if (onDisk.isEmpty()) {
            onDisk = Optional.of(directReader());
        }
        ByteSource disk = onDisk.get();
        return (target, at) -> readSettled(disk, target, at);
    }

    private ByteSource directReader() {
        try {
            NativeFile file = NativeFile.openDirect(path);
            return new DirectReader(file, file.directAlignment());
        } catch (IOException e) {
            LOG.warn(
                    "direct reads are unavailable for {}, so it is scrubbed through"
                            + " the page cache: {}",
                    path,
                    Reason.of(e));
            return this;
        }
    }

    @Override
    public Optional<CachedBytes> cached(long length) {
        if (cached.isEmpty()) {
            try {
                cached = Optional.of(new CachedFile(path, length, this::isInFlight));
            } catch (IOException | LinkageError e) {
                LOG.warn(
                        "non-blocking reads are unavailable for {}, so all reads use the"
                                + " device's threads: {}",
                        path,
                        Reason.of(e));
            }
        }
        return cached.map(file -> file);
    }

    @Override
    public Optional<BatchReader> batchReader() {
        if (batchReader.isEmpty()) {
            batchReader =
                    ifSupported(
                            "batched direct reads",
                            () -> DirectBatchReader.open(path, this::isInFlight));
        }
        return batchReader.map(reader -> reader);
    }

    @Override
    public Optional<AsyncReader> asyncReader() {
        if (asyncFile.isEmpty()) {
            asyncFile =
                    ifSupported(
                            "asynchronous direct reads",
                            () -> AioContext.supported(NativeFile.openDirect(path)));
        }
        return asyncFile.map(file -> LoopReads.of(file, this::isInFlight));
    }

    @Override
    public void sync() throws IOException {
        settle();
        channel.force(false); // fdatasync, which also syncs a changed length
    }

    @Override
    public void close() throws IOException {
        channel.close();
        directWriter.ifPresent(DirectWriter::close);
        batchReader.ifPresent(DirectBatchReader::close);
        asyncFile.ifPresent(NativeFile::close);
        asyncFile = Optional.empty();
        if (cached.isPresent()) {
            CachedFile bytes = cached.get();
            cached = Optional.empty(); // makes close() idempotent
            bytes.close();
        }
        if (onDisk.orElse(this) instanceof DirectReader reader) {
            onDisk = Optional.empty(); // makes close() idempotent
            reader.close();
        }
    }

    private final class Uncached implements WriteBehind {
        private final DirectWriter writer;

        Uncached(DirectWriter writer) {
            this.writer = writer;
        }

        @Override
        public boolean write(ByteBuffer source, long at) throws IOException {
            int bytes = source.remaining();
            boolean queued = writer.write(source, at, length);
            if (queued) {
                grown(at + bytes);
            } else {
                ChannelFile.this.write(source, at);
            }
            return queued;
        }

        @Override
        public void settle() throws IOException {
            writer.settle();
        }

        @Override
        public void reclaim(ByteBuffer memory) throws IOException {
            writer.reclaim(memory);
        }
    }
}
