package io.ashlar.metadata.model;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import java.util.List;

/**
 * The data that one mirror stores, divided by who needs it. The snapshots are numbered from 0,
 * oldest first, and the volume's current content has the next number. A version of a block belongs
 * to consecutive numbers, so the spans determine what any combination of deletions frees. A device
 * summarizes the spans of many snapshots (metadata-group.md, "Size reports").
 *
 * @param counted false while the device has yet to count the mirror's blocks; the lists are then
 *     empty
 * @param savedBytes by how much less the device stores than the spans show, because of compression
 */
public record MirrorSpace(
        MirrorId mirror,
        boolean counted,
        List<SnapshotId> snapshots,
        List<Span> spans,
        long savedBytes) {

    /**
     * The bytes that belong to exactly the numbers from {@code first} to {@code last}, inclusive.
     */
    public record Span(int first, int last, long bytes) {}

    /** Copies the lists, and checks the spans. */
    public MirrorSpace {
        snapshots = List.copyOf(snapshots);
        spans = List.copyOf(spans);
        for (Span span : spans) {
            if (span.first < 0
                    || span.first > span.last
                    || span.last > snapshots.size()
                    || span.bytes < 0) {
                throw new IllegalArgumentException(
                        "invalid span of mirror " + mirror + ": " + span);
            }
        }
    }

    /** Creates the space of a mirror without compressed blocks. */
    public MirrorSpace(
            MirrorId mirror, boolean counted, List<SnapshotId> snapshots, List<Span> spans) {
        this(mirror, counted, snapshots, spans, 0);
    }

    /**
     * Returns the space with this saving. Versions that wait to be freed can save more than the
     * spans have.
     */
    public MirrorSpace saving(long saved) {
        return saved == savedBytes
                ? this
                : new MirrorSpace(mirror, counted, snapshots, spans, Math.clamp(saved, 0, bytes()));
    }

    /** Returns the space of a mirror that has neither data nor snapshots, or does not exist. */
    public static MirrorSpace empty(MirrorId mirror) {
        return new MirrorSpace(mirror, true, List.of(), List.of());
    }

    /** Returns the space of a mirror that has not been counted. */
    public static MirrorSpace unknown(MirrorId mirror) {
        return new MirrorSpace(mirror, false, List.of(), List.of());
    }

    /** Whether the mirror is known to have neither data nor snapshots. */
    public boolean isEmpty() {
        return counted && snapshots.isEmpty() && spans.isEmpty();
    }

    /** Returns the bytes of all spans. */
    public long bytes() {
        long bytes = 0;
        for (Span span : spans) {
            bytes += span.bytes;
        }
        return bytes;
    }
}
