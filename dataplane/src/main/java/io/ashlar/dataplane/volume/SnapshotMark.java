package io.ashlar.dataplane.volume;

import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.SnapshotRow;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * Records when a snapshot was taken, as an epoch and a sequence number for each extent of the
 * volume. A mark is all that is needed to list the blocks that changed since the snapshot, even
 * after the snapshot has been deleted.
 *
 * @param volume the snapshot's volume
 * @param first the index of the first extent that the mark covers; in extents that it does not
 *     cover, all blocks count as changed
 * @param places the epoch and sequence number for each covered extent, in extent order
 */
public record SnapshotMark(VolumeId volume, int first, List<Place> places) {

    /** A position in an extent's history. */
    public record Place(long epoch, long seq) {}

    /** This many positions always fit into the 4096-byte name of an NBD metadata context. */
    public static final int MOST_NAMED = 150;

    /** Snapshot names contain no colon, so none starts with this prefix. */
    private static final String PREFIX = "mark:";

    private static final int MOST_VARINT_BITS = 63;

    /** Copies the list. */
    public SnapshotMark {
        places = List.copyOf(places);
    }

    /** Creates the mark of a snapshot that has been taken. */
    public static SnapshotMark of(SnapshotRow snapshot) {
        return new SnapshotMark(
                snapshot.volume(),
                0,
                snapshot.cuts().stream().map(cut -> new Place(cut.epoch(), cut.seq())).toList());
    }

    /** Returns the part of this mark that covers a range of extents. */
    public SnapshotMark part(int from, int count) {
        int start = Math.clamp(from - first, 0, places.size());
        int end = Math.clamp((long) from + count - first, start, places.size());
        return new SnapshotMark(volume, first + start, places.subList(start, end));
    }

    /** Returns the position for an extent; empty if the mark does not cover it. */
    public Optional<Place> of(int extent) {
        int at = extent - first;
        return at < 0 || at >= places.size() ? Optional.empty() : Optional.of(places.get(at));
    }

    /** Formats the mark as {@code mark:VOLUME:FIRST:PLACES}, which {@link #parse} reads. */
    @Override
    public String toString() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (Place place : places) {
            varint(bytes, place.epoch);
            varint(bytes, place.seq);
        }
        String text = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.toByteArray());
        return PREFIX + volume.value() + ":" + first + ":" + text;
    }

    private static void varint(ByteArrayOutputStream out, long value) {
        long left = value;
        while (left >= 0x80) {
            out.write(((int) left & 0x7f) | 0x80);
            left >>>= 7;
        }
        out.write((int) left);
    }

    /** Whether the text has the prefix of a mark, and so is not a snapshot name. */
    public static boolean isMeant(String text) {
        return text.startsWith(PREFIX);
    }

    /**
     * Formats the mark with its cluster id, for {@link #parse(String, ClusterId)}. Stored marks
     * need the id, because a recreated cluster reuses volume ids and positions.
     */
    public String in(ClusterId cluster) {
        return this + ":" + cluster;
    }

    /** Parses the output of {@link #in} or {@link #toString}; empty if it names another cluster. */
    public static Optional<SnapshotMark> parse(String text, ClusterId here) {
        String[] parts = text.split(":", -1);
        return parts.length == 5 && !parts[4].equals(here.toString())
                ? Optional.empty()
                : parse(text);
    }

    /** Parses a mark of any cluster; empty if the text is malformed. */
    public static Optional<SnapshotMark> parse(String text) {
        String[] parts = text.split(":", -1);
        if (!isMeant(text) || parts.length < 4 || parts.length > 5) {
            return Optional.empty();
        }
        try {
            if (parts.length == 5) {
                ClusterId.parse(parts[4]);
            }
            List<Place> places = places(Base64.getUrlDecoder().decode(parts[3]));
            int first = Integer.parseUnsignedInt(parts[2]);
            return first < 0
                    ? Optional.empty()
                    : Optional.of(
                            new SnapshotMark(
                                    new VolumeId(Long.parseLong(parts[1])), first, places));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static List<Place> places(byte[] bytes) {
        List<Long> numbers = new ArrayList<>();
        long number = 0;
        int shift = 0;
        for (byte b : bytes) {
            if (shift >= MOST_VARINT_BITS) {
                throw new IllegalArgumentException("a number of more than 63 bits");
            }
            number |= (b & 0x7fL) << shift;
            shift += 7;
            if (b >= 0) {
                numbers.add(number);
                number = 0;
                shift = 0;
            }
        }
        if (shift > 0 || numbers.size() % 2 != 0) {
            throw new IllegalArgumentException("the last position is truncated");
        }
        List<Place> places = new ArrayList<>();
        for (int i = 0; i < numbers.size(); i += 2) {
            places.add(new Place(numbers.get(i), numbers.get(i + 1)));
        }
        return places;
    }
}
