package io.ashlar.ops.source;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.volume.Allocation;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.ExportInfo;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.dataplane.volume.VolumeDirectory;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** An image as the only, read-only export of an NBD server. Each request has a virtual thread. */
public final class ImageExport implements VolumeDirectory {

    /**
     * The number of recent reads with which a long read is compared. Their threads run in any
     * order.
     */
    private static final int RECENT_READS = 64;

    private static final int MIN_STREAM_BYTES = 128 << 10;

    private final SourceImage image;
    private final ExportInfo info;
    private final EventLoop loop;
    private final Deque<Long> recentEnds = new ArrayDeque<>();
    private final Consumer<String> errors;

    /** {@code errors} gets the cause of each failed request, which most NBD clients do not show. */
    public ImageExport(String name, SourceImage image, EventLoop loop, Consumer<String> errors) {
        this.image = image;
        this.info = new ExportInfo(name, image.bytes()).asReadOnly();
        this.loop = loop;
        this.errors = errors;
    }

    @Override
    public void list(Reply<List<ExportInfo>> reply) {
        reply.done(List.of(info));
    }

    @Override
    public void find(String name, Reply<ExportInfo> reply) {
        if (name.equals(info.name())) {
            reply.done(info);
        } else {
            reply.failed(ErrorCode.NOT_FOUND, "the only export is '" + info.name() + "'");
        }
    }

    @Override
    public void attach(String name, Reply<AttachedVolume> reply) {
        find(name, Reply.then(_ -> reply.done(new Attached()), reply));
    }

    private byte[] read(long offset, int length) {
        long first = offset >> Blocks.SHIFT;
        int count = (int) (Blocks.covering(offset + length) - first);
        SourceImage.Range range =
                continuesStream(offset, length)
                        ? new SourceImage.Range(first, image.readInOrder(first, count))
                        : image.read(first, count);
        int from = (int) (offset - (range.first() << Blocks.SHIFT));
        return Arrays.copyOfRange(range.blocks().bytes(), from, from + length);
    }

    private synchronized boolean continuesStream(long offset, int length) {
        recentEnds.add(offset + length);
        if (recentEnds.size() > RECENT_READS) {
            recentEnds.remove();
        }
        return length >= MIN_STREAM_BYTES && recentEnds.contains(offset);
    }

    private List<Allocation> allocation(long offset, long length) {
        long first = offset >> Blocks.SHIFT;
        int count = (int) Math.min(Blocks.covering(offset + length) - first, Integer.MAX_VALUE);
        List<Allocation> runs = new ArrayList<>();
        for (BlockRuns.Run run : image.status(first, count).runs()) {
            long from = Math.max(offset, (first + run.first()) << Blocks.SHIFT);
            long to = Math.min(offset + length, (first + run.end()) << Blocks.SHIFT);
            runs.add(
                    new Allocation(
                            to - from,
                            run.kind() == PageImage.DATA
                                    ? Allocation.Kind.DATA
                                    : Allocation.Kind.HOLE));
        }
        return runs;
    }

    private <T> void answer(Supplier<T> work, Reply<T> reply) {
        Thread.startVirtualThread(() -> {
            try {
                T result = work.get();
                onLoop(() -> reply.done(result));
            } catch (RuntimeException | OutOfMemoryError e) { // the client must get an answer
                String message =
                        e instanceof StorageException
                                ? String.valueOf(e.getMessage())
                                : e.toString();
                errors.accept(message);
                onLoop(() -> reply.failed(ErrorCode.IO, message));
            }
        });
    }

    private void onLoop(Runnable task) {
        if (!loop.isShuttingDown()) {
            loop.execute(task);
        }
    }

    private final class Attached implements AttachedVolume {

        @Override
        public ExportInfo info() {
            return info;
        }

        @Override
        public EventLoop loop() {
            return loop;
        }

        @Override
        public void read(long offset, int length, Reply<byte[]> reply) {
            answer(() -> ImageExport.this.read(offset, length), reply);
        }

        @Override
        public void allocation(long offset, long length, Reply<List<Allocation>> reply) {
            answer(() -> ImageExport.this.allocation(offset, length), reply);
        }

        @Override
        public void write(long offset, byte[] data, boolean fua, Reply<Done> reply) {
            refuse(reply);
        }

        @Override
        public void zero(
                long offset, long length, boolean mayTrim, boolean fua, Reply<Done> reply) {
            refuse(reply);
        }

        @Override
        public void trim(long offset, long length, boolean fua, Reply<Done> reply) {
            refuse(reply);
        }

        private void refuse(Reply<Done> reply) {
            reply.failed(ErrorCode.DENIED, "a backup is read-only");
        }

        @Override
        public void flush(Reply<Done> reply) {
            reply.done(Done.DONE);
        }

        @Override
        public void onLost(Runnable action) {}

        @Override
        public void detach() {}
    }
}
