package io.ashlar.dataplane.nbd.protocol;

import io.ashlar.dataplane.volume.ExportInfo;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The data of a LIST_META_CONTEXT or SET_META_CONTEXT option.
 *
 * @param name the export name
 * @param queries the context queries, each starting with a namespace and a colon
 */
public record ContextRequest(String name, List<String> queries) {

    public static final String ALLOCATION = "base:allocation";

    /**
     * The prefix of the metadata context that lists a snapshot's changed blocks. It is followed by
     * the name or the {@code SnapshotMark} of an earlier snapshot. Bit 0 of a run's flags is set if
     * the run has changed since that earlier snapshot.
     */
    public static final String SINCE = "x-ashlar:since:";

    /** The most contexts in one session. */
    private static final int MAX_CONTEXTS = 4;

    /** Parses the option's data, or returns empty if it is malformed. */
    public static Optional<ContextRequest> parse(byte[] data) {
        ByteBuffer in = ByteBuffer.wrap(data);
        if (in.remaining() < 8) {
            return Optional.empty();
        }
        int nameBytes = in.getInt();
        if (nameBytes < 0 || nameBytes > in.remaining() - 4) {
            return Optional.empty();
        }
        return Text.decode(in, nameBytes)
                .flatMap(name -> queries(in).map(queries -> new ContextRequest(name, queries)));
    }

    private static Optional<List<String>> queries(ByteBuffer in) {
        long count = Integer.toUnsignedLong(in.getInt());
        List<String> queries = new ArrayList<>();
        for (long i = 0; i < count; i++) {
            if (in.remaining() < 4) {
                return Optional.empty();
            }
            Optional<String> query = Text.decode(in, in.getInt()).filter(q -> q.indexOf(':') > 0);
            if (query.isEmpty()) {
                return Optional.empty();
            }
            queries.add(query.get());
        }
        return in.hasRemaining() ? Optional.empty() : Optional.of(queries);
    }

    /** Returns the contexts that SET_META_CONTEXT selects, with {@link #ALLOCATION} first. */
    List<String> selected(ExportInfo export) {
        return Stream.concat(
                        queries.stream().filter(ALLOCATION::equals),
                        queries.stream().filter(query -> tellsSince(export, query)))
                .distinct()
                .limit(MAX_CONTEXTS)
                .toList();
    }

    /**
     * Returns the contexts that LIST_META_CONTEXT shows. A context for a snapshot mark is shown
     * only if a query names it.
     */
    List<String> listed(ExportInfo export) {
        return Stream.concat(
                        Stream.concat(
                                        Stream.of(ALLOCATION),
                                        export.earlier().stream().map(SINCE::concat))
                                .filter(this::isListed),
                        queries.stream().filter(query -> tellsSince(export, query)))
                .distinct()
                .toList();
    }

    private boolean isListed(String context) {
        return queries.isEmpty()
                || queries.contains(context)
                || queries.stream().anyMatch(q -> q.endsWith(":") && context.startsWith(q));
    }

    private static boolean tellsSince(ExportInfo export, String query) {
        return query.startsWith(SINCE) && export.tellsChangesSince(query.substring(SINCE.length()));
    }
}
