package io.ashlar.dataplane.store.log.format;

import io.ashlar.common.block.Checksum;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.store.file.ByteSource;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.file.DeviceFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;

/**
 * Stores a small value in two files, {@code NAME-a} and {@code NAME-b}, and replaces it atomically.
 *
 * <p>A replacement increments a generation number, writes and syncs one copy, and then writes and
 * syncs the other. A crash therefore always leaves an intact copy, old or new. If both copies are
 * intact, the one with the higher generation is used. Normally {@code NAME-a} is written first. But
 * if a crash left the newest value only in {@code NAME-a}, then {@code NAME-b} is written first, so
 * that the only current copy is never overwritten. A copy that is damaged later is repaired from
 * the other.
 */
public final class TwinFile implements AutoCloseable {

    private static final int HEADER = 32;
    private static final int MAX_BODY = Integer.MAX_VALUE - 64;
    private static final long MIN_RESERVED = 1 << 20;

    private final String name;
    private final int magic;
    private final int version;

    /** The format version of the current content. */
    private int found;

    private final DeviceFile[] copies;
    private final String place;
    private long generation;
    private long reserved;

    /** Whether the process that wrote the newest copy may have died before syncing it. */
    private boolean maybeUnsynced;

    /** The copy that is known to hold the newest content. The other copy is written first. */
    private int newest = 1;

    private TwinFile(String name, int magic, int version, DeviceFile[] copies, String place) {
        this.name = name;
        this.magic = magic;
        this.version = version;
        this.found = version;
        this.copies = copies;
        this.place = place;
    }

    /**
     * Creates both files. Their directory entries are durable after {@link DeviceFiles#syncNames}.
     */
    public static TwinFile create(
            DeviceFiles files, String name, int magic, int version, byte[] body)
            throws IOException {
        DeviceFile[] copies = {files.create(name + "-a"), files.create(name + "-b")};
        TwinFile twin = new TwinFile(name, magic, version, copies, files.place());
        twin.replace(body, version);
        return twin;
    }

    /**
     * Opens both files, whose format may be {@code version} or older. A missing file is an error,
     * because the store never deletes one.
     */
    public static TwinFile open(DeviceFiles files, String name, int magic, int version)
            throws IOException {
        DeviceFile[] copies = new DeviceFile[2];
        for (int i = 0; i < 2; i++) {
            String file = name + (i == 0 ? "-a" : "-b");
            copies[i] =
                    files.open(file)
                            .orElseThrow(() ->
                                    new StorageException(
                                            ErrorCode.CORRUPT,
                                            "device "
                                                    + files.place()
                                                    + ": file "
                                                    + file
                                                    + " is missing; restore it, or format a new device and let the"
                                                    + " cluster rebuild its mirrors"));
        }
        return new TwinFile(name, magic, version, copies, files.place());
    }

    /** Returns the newest intact content. */
    public ByteBuffer read() throws IOException {
        Optional<Copy> a = copy(copies[0]);
        Optional<Copy> b = copy(copies[1]);
        newest = a.isPresent() && (b.isEmpty() || a.get().generation > b.get().generation) ? 0 : 1;
        Copy copy = (newest == 0 ? a : b).orElseThrow(this::damaged);
        generation = copy.generation;
        found = copy.version;
        maybeUnsynced = true;
        return copy.body.duplicate().order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Returns the format version of the content that was last read or written. */
    public int version() {
        return found;
    }

    /** Returns whether both copies are intact and have the same generation. */
    public boolean agrees() throws IOException {
        Optional<Copy> a = copy(copies[0]);
        Optional<Copy> b = copy(copies[1]);
        return a.isPresent() && b.isPresent() && a.get().generation == b.get().generation;
    }

    /** Rewrites both copies from the newest one if they disagree. Returns whether it did. */
    public boolean repair() throws IOException {
        if (agrees()) {
            return false;
        }
        ByteBuffer body = read();
        byte[] bytes = new byte[body.remaining()];
        body.get(bytes);
        write(bytes);
        return true;
    }

    @Override
    public String toString() {
        return name;
    }

    /** Durably replaces the content and its format version. */
    public void replace(byte[] body, int ofVersion) throws IOException {
        found = ofVersion;
        write(body);
    }

    private void write(byte[] body) throws IOException {
        if (maybeUnsynced) {
            copies[newest].sync();
            maybeUnsynced = false;
        }
        generation++;
        reserveFor((long) HEADER + body.length);
        ByteBuffer header = header(body);
        for (int copy : new int[] {1 - newest, newest}) {
            copies[copy].write(header.duplicate(), 0);
            copies[copy].write(ByteBuffer.wrap(body), HEADER);
            copies[copy].sync();
            newest = copy;
        }
    }

    /** Preallocates space for growth now, because a copy of the files has none. */
    public void preallocate() throws IOException {
        reserveFor(copies[newest].size());
    }

    /** Preallocates space for growth, so that updates still succeed on a full file system. */
    private void reserveFor(long length) throws IOException {
        if (length > reserved / 2) {
            long wanted = Math.max(MIN_RESERVED, 4 * length);
            if (copies[0].reserve(0, wanted) && copies[1].reserve(0, wanted)) {
                reserved = wanted; // otherwise the next update tries again
            }
        }
    }

    private ByteBuffer header(byte[] body) {
        ByteBuffer header = ByteBuffer.allocate(HEADER).order(ByteOrder.LITTLE_ENDIAN);
        header.putInt(magic).putInt(found).putLong(generation).putInt(body.length).putInt(0);
        header.putLong(0).flip();
        return header.putInt(20, RecordFrame.checksum(header, body));
    }

    /** Reads one copy. A read error counts as damage, because the other copy may be intact. */
    private Optional<Copy> copy(DeviceFile file) throws IOException {
        ByteSource readable = file.legible();
        ByteBuffer header = ByteBuffer.allocate(HEADER).order(ByteOrder.LITTLE_ENDIAN);
        if (readable.read(header, 0) < HEADER || header.getInt(0) != magic) {
            return Optional.empty();
        }
        int length = header.getInt(16);
        if (length < 0 || length > MAX_BODY || length > file.size() - HEADER) {
            return Optional.empty();
        }
        ByteBuffer image = ByteBuffer.allocate(HEADER + length).order(ByteOrder.LITTLE_ENDIAN);
        if (readable.read(image, 0) < HEADER + length) {
            return Optional.empty();
        }
        image.flip();
        int stored = image.getInt(20);
        if (Checksum.of(image.putInt(20, 0)) != stored) {
            return Optional.empty();
        }
        int written = image.getInt(4);
        if (written < 1 || written > version) {
            throw wrongVersion(written);
        }
        return Optional.of(new Copy(image.getLong(8), written, image.slice(HEADER, length)));
    }

    private StorageException damaged() {
        return new StorageException(
                ErrorCode.CORRUPT,
                "device "
                        + place
                        + ": neither "
                        + name
                        + "-a nor "
                        + name
                        + "-b is intact (bad checksum, cut short, unreadable, or wrong file"
                        + " type); if this is an Ashlar device, save its data with 'ashlar"
                        + " device export' if that still works, then format a new device"
                        + " and let the cluster rebuild its mirrors");
    }

    private StorageException wrongVersion(int written) {
        return new StorageException(
                ErrorCode.WRONG_VERSION,
                "device "
                        + place
                        + ": "
                        + name
                        + " has format version "
                        + written
                        + ", this software knows version "
                        + version
                        + "; run the version that wrote it");
    }

    @Override
    public void close() throws IOException {
        for (DeviceFile copy : copies) {
            copy.close();
        }
    }

    private record Copy(long generation, int version, ByteBuffer body) {}
}
