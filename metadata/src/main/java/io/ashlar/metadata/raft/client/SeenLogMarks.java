package io.ashlar.metadata.raft.client;

import static java.util.stream.Collectors.joining;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.DurableFile;
import io.ashlar.common.id.ClusterId;
import io.ashlar.metadata.codec.LogMark;
import io.ashlar.metadata.codec.MarkCodec;
import io.ashlar.metadata.codec.MarkCodec.Trailer;
import io.ashlar.metadata.raft.protocol.Generation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the newest committed log entry that a storage server has seen, for each cluster that it
 * has contacted. Every request carries the identifiers of these entries (log marks), so that the
 * leader's {@code RollbackCheck} can detect that the group has lost an entry. The marks are saved
 * to disk within a second of a change, and when the server stops. Thread-safe.
 */
public final class SeenLogMarks implements AutoCloseable {

    /** The file in the server's directory. Each line has a cluster id, term, index and checksum. */
    static final String FILE = "metadata-seen";

    private static final Logger LOG = LoggerFactory.getLogger(SeenLogMarks.class);
    private static final long SAVE_DELAY_MILLIS = 1000;
    private static final Pattern LINE =
            Pattern.compile(
                    "(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}) (\\d{1,18}) (\\d{1,18}) (\\p{XDigit}{8})");
    private static final Comparator<LogMark> ORDER =
            Comparator.comparingLong((LogMark mark) -> Generation.of(mark.term()))
                    .thenComparingLong(LogMark::index);

    private final Path file;
    private final Map<ClusterId, LogMark> marks = new TreeMap<>();
    private boolean unsaved;
    private boolean refused;

    /** Guards the file and the two fields below; requests do not wait for the disk. */
    private final Object saving = new Object();

    private int failedSaves;
    private boolean closed;

    /**
     * Reads the saved marks. A new server has no such file.
     *
     * @throws StorageException {@code IO} if the file cannot be read
     */
    public SeenLogMarks(Path directory) {
        this.file = directory.resolve(FILE);
        try {
            if (Files.exists(file)) {
                Files.readAllLines(file, StandardCharsets.ISO_8859_1).forEach(this::load);
            }
        } catch (IOException e) {
            throw StorageException.io("cannot read " + file, e);
        }
    }

    private void load(String line) {
        Matcher fields = LINE.matcher(line);
        if (!fields.matches()) {
            LOG.warn("{} has a damaged line, which is ignored", file);
            return;
        }
        LogMark mark =
                new LogMark(
                        ClusterId.parse(fields.group(1)),
                        Long.parseLong(fields.group(2)),
                        Long.parseLong(fields.group(3)),
                        Integer.parseUnsignedInt(fields.group(4), 16));
        marks.put(mark.cluster(), mark);
    }

    /** Returns the request with the marks appended as a trailer. */
    synchronized ByteString attachTo(ByteString request) {
        Trailer trailer = new Trailer(List.copyOf(marks.values()), Optional.empty());
        return request.concat(ByteString.copyFrom(MarkCodec.toBytes(trailer)));
    }

    /**
     * Reads a reply's trailer, if it has one.
     *
     * @throws StorageException {@code UNAVAILABLE} if the group was rolled back. The server then
     *     behaves as it does during an outage of the group
     */
    void accept(ByteString reply) {
        MarkCodec.fromBytes(reply.asReadOnlyByteBuffer()).ifPresent(this::accept);
    }

    private synchronized void accept(Trailer trailer) {
        if (trailer.refusal().isPresent()) {
            if (!refused) {
                LOG.error("{}", trailer.refusal().get());
            }
            refused = true;
            throw new StorageException(ErrorCode.UNAVAILABLE, trailer.refusal().get());
        }
        for (LogMark mark : trailer.marks()) {
            refused = false;
            LogMark known = marks.get(mark.cluster());
            if (known == null || ORDER.compare(mark, known) > 0) {
                marks.put(mark.cluster(), mark);
                saveSoon();
            }
        }
    }

    private synchronized void saveSoon() {
        if (!unsaved) {
            unsaved = true;
            CompletableFuture.delayedExecutor(
                            SAVE_DELAY_MILLIS, TimeUnit.MILLISECONDS, Thread::startVirtualThread)
                    .execute(this::save);
        }
    }

    private void save() {
        synchronized (saving) {
            Optional<String> text = closed ? Optional.empty() : takeUnsaved();
            try {
                if (text.isPresent()) {
                    DurableFile.replace(file, text.get());
                    failedSaves = 0;
                }
            } catch (IOException e) {
                // The first failure is not logged, because a new server may not have created its
                // directory yet.
                if (++failedSaves == 2) {
                    LOG.warn("cannot write {}, will retry: {}", file, Reason.of(e));
                }
                saveSoon();
            }
        }
    }

    private synchronized Optional<String> takeUnsaved() {
        if (!unsaved) {
            return Optional.empty();
        }
        unsaved = false;
        return Optional.of(marks.values().stream().map(SeenLogMarks::line).collect(joining()));
    }

    private static String line(LogMark mark) {
        return mark.cluster()
                + " "
                + mark.term()
                + " "
                + mark.index()
                + " "
                + HexFormat.of().toHexDigits(mark.checksum())
                + "\n";
    }

    /** Saves the marks a last time. */
    @Override
    public void close() {
        synchronized (saving) {
            save();
            closed = true;
        }
    }
}
