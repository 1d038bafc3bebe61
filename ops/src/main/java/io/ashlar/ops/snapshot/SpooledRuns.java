package io.ashlar.ops.snapshot;

import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.AbstractList;
import java.util.Objects;
import java.util.Optional;

/**
 * An append-only list of changed ranges that takes 1 MiB of heap. What does not fit goes to a
 * temporary file. Add all ranges before reading any. Used by one thread.
 */
final class SpooledRuns extends AbstractList<SnapshotDiffReport.Run> implements AutoCloseable {

    static final int PAGE_RUNS = 65_536;

    /** The offset, and the length, which is negated for zeros. */
    private static final int RUN_BYTES = 2 * Long.BYTES;

    private final ByteBuffer page = ByteBuffer.allocate(PAGE_RUNS * RUN_BYTES);
    private Optional<RandomAccessFile> file = Optional.empty();
    private int pageNumber;
    private boolean dirty;
    private int size;

    @Override
    public boolean add(SnapshotDiffReport.Run run) {
        seek(size).putLong(run.offset()).putLong(run.zero() ? -run.length() : run.length());
        dirty = true;
        size = Math.incrementExact(size);
        return true;
    }

    @Override
    public SnapshotDiffReport.Run get(int index) {
        ByteBuffer run = seek(Objects.checkIndex(index, size));
        long offset = run.getLong();
        long length = run.getLong();
        return new SnapshotDiffReport.Run(offset, Math.abs(length), length < 0);
    }

    @Override
    public int size() {
        return size;
    }

    private ByteBuffer seek(int index) {
        if (index / PAGE_RUNS != pageNumber) {
            try {
                if (dirty) {
                    fileAtPage().write(page.array());
                    dirty = false;
                }
                pageNumber = index / PAGE_RUNS;
                if (index < size) {
                    fileAtPage().readFully(page.array());
                }
            } catch (IOException e) {
                throw failed(e);
            }
        }
        return page.position(index % PAGE_RUNS * RUN_BYTES);
    }

    private RandomAccessFile fileAtPage() throws IOException {
        if (file.isEmpty()) {
            Path path = Files.createTempFile("ashlar-diff-", "");
            try {
                file = Optional.of(new RandomAccessFile(path.toFile(), "rw"));
            } finally {
                Files.delete(path); // so that nothing remains if the process is killed
            }
        }
        file.get().seek((long) pageNumber * page.capacity());
        return file.get();
    }

    private static StorageException failed(IOException e) {
        return StorageException.io(
                "cannot keep the changed ranges in " + System.getProperty("java.io.tmpdir"), e);
    }

    @Override
    public void close() {
        try {
            if (file.isPresent()) {
                file.get().close();
            }
        } catch (IOException e) {
            throw failed(e);
        }
    }
}
