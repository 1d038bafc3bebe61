package io.ashlar.metadata.raft.storage;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;

/**
 * Parses one segment file of a Ratis log. After the header, each entry consists of its length as a
 * varint, its bytes, and a CRC-32C of both. The open segment is preallocated, so it ends in zeros.
 */
public final class LogFile {

    private static final Pattern NAME =
            Pattern.compile("log_(?:inprogress_(\\d+)|(\\d+)-(\\d+))(?:\\.[^.]*)?");

    /**
     * Ratis syncs at least once per this many entries, so a power cut cannot lose more entries than
     * this.
     */
    public static final int MAX_UNSYNCED_ENTRIES = 128;

    /** The unit that a disk writes atomically. */
    private static final int SECTOR = 512;

    /** This many zeros at the end of a sector indicate that it was never written. */
    private static final int LOST_SECTOR_ZEROS = 8;

    /** The maximum size of the varint that holds an entry's length. */
    private static final int MAX_LENGTH_BYTES = 4;

    /** The protobuf tag of an entry's first field, its term. */
    private static final byte FIRST_TAG = 1 << 3;

    private final Name name;
    private final byte[] bytes;
    private final long validEntries;
    private final int end;

    private LogFile(Name name, byte[] bytes, long validEntries, int end) {
        this.name = name;
        this.bytes = bytes;
        this.validEntries = validEntries;
        this.end = end;
    }

    /** Parses a file name; empty if the file is not a log segment. */
    static Optional<Name> name(Path path) {
        Matcher name = NAME.matcher(path.getFileName().toString());
        if (!name.matches()) {
            return Optional.empty();
        }
        return Optional.of(
                name.group(1) == null
                        ? new Name(
                                path,
                                Long.parseLong(name.group(2)),
                                OptionalLong.of(Long.parseLong(name.group(3))))
                        : new Name(path, Long.parseLong(name.group(1)), OptionalLong.empty()));
    }

    /** A segment's path, and the range of entries that its name declares. */
    public record Name(Path path, long first, OptionalLong last) {

        /** Returns whether this is the segment to which Ratis appends. */
        boolean isOpen() {
            return last.isEmpty();
        }

        /** Returns the file name that this segment has if it is closed at {@code end}. */
        String upTo(long end) {
            return "log_" + first + "-" + end;
        }

        private long count() {
            return last.isPresent() ? last.getAsLong() - first + 1 : Long.MAX_VALUE;
        }
    }

    /** Reads a segment, and finds its valid prefix. */
    public static LogFile read(Name name) throws IOException {
        byte[] bytes = Files.readAllBytes(name.path());
        int header = SegmentedRaftLogFormat.getHeaderLength();
        int at = Math.min(header, bytes.length);
        long validEntries = 0;
        if (ByteBuffer.wrap(bytes, 0, Math.min(header, bytes.length))
                .equals(SegmentedRaftLogFormat.getHeaderBytebuffer())) {
            long expected = name.count();
            for (int next; validEntries < expected && (next = next(bytes, at)) > at; at = next) {
                validEntries++;
            }
        }
        return new LogFile(name, bytes, validEntries, at);
    }

    /** Returns the end of the valid entry at {@code at}, or {@code at} if there is none. */
    private static int next(byte[] bytes, int at) {
        int end = at + size(bytes, at);
        if (end == at || end > bytes.length || bytes[body(bytes, at)] != FIRST_TAG) {
            return at;
        }
        CRC32C sum = new CRC32C();
        sum.update(bytes, at, end - at - Integer.BYTES);
        return (int) sum.getValue() == ByteBuffer.wrap(bytes).getInt(end - Integer.BYTES)
                ? end
                : at;
    }

    /** Returns the declared size of the entry at {@code at}, or 0 if it has no valid length. */
    private static int size(byte[] bytes, int at) {
        int body = body(bytes, at);
        int length = 0;
        for (int i = body - 1; i >= at; i--) {
            length = length << 7 | (bytes[i] & 0x7f);
        }
        return length == 0 ? 0 : body - at + length + Integer.BYTES;
    }

    /** Returns the end of the length varint at {@code at}, or {@code at} if it is invalid. */
    private static int body(byte[] bytes, int at) {
        int body = at;
        while (body < bytes.length && bytes[body] < 0) {
            body++;
        }
        return body < bytes.length && body - at < MAX_LENGTH_BYTES ? body + 1 : at;
    }

    Name name() {
        return name;
    }

    /** Returns the number of entries in the valid prefix. */
    long validEntries() {
        return validEntries;
    }

    /** Returns the byte offset at which the valid prefix ends. */
    int end() {
        return end;
    }

    /** Returns whether the file holds exactly its entries, as it does after a clean shutdown. */
    boolean isComplete() {
        return name.isOpen() ? end == bytes.length : validEntries == name.count();
    }

    /** Returns whether only preallocated space follows the valid prefix. */
    boolean endsInZeros() {
        return isZero(end, bytes.length);
    }

    /**
     * Returns whether the damage after the valid prefix can be a torn write, which was never
     * acknowledged. A sync covers all earlier writes, so a torn write can take only two forms:
     *
     * <ul>
     *   <li>A sector was not written and still ends in preallocated zeros, and no more entries
     *       follow it than one sync writes.
     *   <li>The end of the last entry is missing.
     * </ul>
     *
     * <p>In any other case the entry was once complete, and is corrupt.
     */
    boolean isTorn() throws IOException {
        if (!name.isOpen()) {
            return false;
        }
        int later = entryFrom(end);
        if (later < bytes.length) {
            return lacksASector(later)
                    && lastIndex(later) - name.first() - validEntries < MAX_UNSYNCED_ENTRIES;
        }
        int size = size(bytes, end);
        if (size == 0) {
            return isZero(end, Math.min((end / SECTOR + 1) * SECTOR, bytes.length));
        }
        int last = end + size;
        return last > bytes.length || bytes[last - 1] == 0 || lacksASector(last);
    }

    /** Returns the offset of the next valid entry from {@code from} on, or the file's size. */
    private int entryFrom(int from) {
        int at = from;
        while (at < bytes.length && next(bytes, at) == at) {
            at++;
        }
        return at;
    }

    /** Returns the index of the last valid entry, skipping any damage before it. */
    private long lastIndex(int from) throws IOException {
        int last = from;
        for (int at = from; at < bytes.length; at = entryFrom(next(bytes, at))) {
            last = at;
        }
        return entry(last).getIndex();
    }

    private boolean lacksASector(int until) {
        for (int next = (end / SECTOR + 1) * SECTOR; next <= until; next += SECTOR) {
            if (isZero(Math.max(end, next - LOST_SECTOR_ZEROS), next)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether a closed segment ends at an entry boundary, but earlier than its name says. A
     * crash can leave it that way: to drop entries that conflict with a new leader's, Ratis first
     * truncates the file and then renames it.
     */
    boolean isTruncatedAtEntry() {
        return !name.isOpen()
                && validEntries > 0
                && validEntries < name.count()
                && end == bytes.length;
    }

    private boolean isZero(int from, int to) {
        for (int i = from; i < to; i++) {
            if (bytes[i] != 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns the last entry of the valid prefix, which must not be empty. */
    TermIndex lastValid() throws IOException {
        int entry = SegmentedRaftLogFormat.getHeaderLength();
        for (int next; (next = next(bytes, entry)) < end; ) {
            entry = next;
        }
        return TermIndex.valueOf(entry(entry));
    }

    /** Parses the valid entry at {@code at}. */
    private LogEntryProto entry(int at) throws IOException {
        int body = body(bytes, at);
        return LogEntryProto.parseFrom(
                ByteBuffer.wrap(bytes, body, next(bytes, at) - Integer.BYTES - body));
    }

    /** Returns the entries of the valid prefix. */
    public List<LogEntryProto> entries() throws IOException {
        List<LogEntryProto> entries = new ArrayList<>();
        for (int at = SegmentedRaftLogFormat.getHeaderLength(); at < end; at = next(bytes, at)) {
            entries.add(entry(at));
        }
        return entries;
    }

    /** Encodes a segment file with these entries. */
    public static byte[] bytesOf(List<LogEntryProto> entries) throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        byte[] header = new byte[SegmentedRaftLogFormat.getHeaderLength()];
        SegmentedRaftLogFormat.getHeaderBytebuffer().get(header);
        file.write(header);
        for (LogEntryProto entry : entries) {
            CRC32C sum = new CRC32C();
            entry.writeDelimitedTo(new CheckedOutputStream(file, sum));
            file.write(ByteBuffer.allocate(Integer.BYTES).putInt((int) sum.getValue()).array());
        }
        return file.toByteArray();
    }

    /** Returns the header and the valid prefix. */
    byte[] validBytes() {
        return Arrays.copyOf(bytes, end);
    }
}
