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
 * One file of a Raft log, as Ratis writes it: a header; of each entry its length as a varint, the
 * entry, and a CRC-32C of both; zeros, in the file that is still written to.
 */
public final class LogFile {

    private static final Pattern NAME =
            Pattern.compile("log_(?:inprogress_(\\d+)|(\\d+)-(\\d+))(?:\\.[^.]*)?");

    /** Ratis syncs after so many entries at the latest: of more a power cut takes none. */
    public static final int MAX_UNSYNCED_ENTRIES = 128;

    /** What a disk writes whole or not at all. */
    private static final int SECTOR = 512;

    /** So many zeros are no accident. */
    private static final int LOST_SECTOR_ZEROS = 8;

    /** The most bytes of an entry's length. */
    private static final int MAX_LENGTH_BYTES = 4;

    /** Of the entry's first field, its term. */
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

    /** What the name of a file says; empty if it is none of the log's. */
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

    /** Which entries a file is to hold. */
    public record Name(Path path, long first, OptionalLong last) {

        /** Whether more may come. */
        boolean isOpen() {
            return last.isEmpty();
        }

        /** The same of a closed file that ends earlier. */
        String upTo(long end) {
            return "log_" + first + "-" + end;
        }

        private long count() {
            return last.isPresent() ? last.getAsLong() - first + 1 : Long.MAX_VALUE;
        }
    }

    /** Reads a file. */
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

    /** Where the whole entry ends that begins here; here, if none does. */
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

    /** How long the entry is that begins here, by its own word; 0 if none does. */
    private static int size(byte[] bytes, int at) {
        int body = body(bytes, at);
        int length = 0;
        for (int i = body - 1; i >= at; i--) {
            length = length << 7 | (bytes[i] & 0x7f);
        }
        return length == 0 ? 0 : body - at + length + Integer.BYTES;
    }

    /** Where the length ends that begins here; there, if it is none. */
    private static int body(byte[] bytes, int at) {
        int body = at;
        while (body < bytes.length && bytes[body] < 0) {
            body++;
        }
        return body < bytes.length && body - at < MAX_LENGTH_BYTES ? body + 1 : at;
    }

    /** What it is to hold. */
    Name name() {
        return name;
    }

    /** How many entries from its beginning on are whole. */
    long validEntries() {
        return validEntries;
    }

    /** Where the last of these ends. */
    int end() {
        return end;
    }

    /** Whether it holds what it is to hold, and nothing else, as a log that was closed does. */
    boolean isComplete() {
        return name.isOpen() ? end == bytes.length : validEntries == name.count();
    }

    /** Whether only the room for more follows the whole entries. */
    boolean endsInZeros() {
        return isZero(end, bytes.length);
    }

    /**
     * Whether what follows the last whole entry may be writes that a power cut or a kill has cut
     * short, so that nobody was told that they are safe. A sync writes all that was before it. So a
     * sector is missing, which still has the zeros of a new file at its end, and no more follows
     * than one sync writes; or the end of the last entry is missing. Else the entry was whole once.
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

    /** Where the next whole entry begins, here or later; the end, if there is none. */
    private int entryFrom(int from) {
        int at = from;
        while (at < bytes.length && next(bytes, at) == at) {
            at++;
        }
        return at;
    }

    /** Of the last whole entry, whatever is missing before it. */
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
     * Whether it ends behind a whole entry, but before the one that its name promises. Ratis drops
     * entries that another leader has overruled: it makes the file shorter, then renames it.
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

    /** The last whole entry, of one at least. */
    TermIndex lastValid() throws IOException {
        int entry = SegmentedRaftLogFormat.getHeaderLength();
        for (int next; (next = next(bytes, entry)) < end; ) {
            entry = next;
        }
        return TermIndex.valueOf(entry(entry));
    }

    /** The whole entry that begins here. */
    private LogEntryProto entry(int at) throws IOException {
        int body = body(bytes, at);
        return LogEntryProto.parseFrom(
                ByteBuffer.wrap(bytes, body, next(bytes, at) - Integer.BYTES - body));
    }

    /** The whole entries. */
    public List<LogEntryProto> entries() throws IOException {
        List<LogEntryProto> entries = new ArrayList<>();
        for (int at = SegmentedRaftLogFormat.getHeaderLength(); at < end; at = next(bytes, at)) {
            entries.add(entry(at));
        }
        return entries;
    }

    /** A file with these entries. */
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

    /** The header and the whole entries. */
    byte[] validBytes() {
        return Arrays.copyOf(bytes, end);
    }
}
