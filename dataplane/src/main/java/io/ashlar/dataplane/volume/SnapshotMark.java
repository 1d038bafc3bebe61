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
 * What is to be kept of a snapshot to be told later what changed since, when the snapshot itself is
 * long deleted: its place in the history of each extent.
 *
 * @param volume of which the snapshot is
 * @param first the extent that the first place belongs to; all others count as changed
 * @param places in the extents' order
 */
public record SnapshotMark(VolumeId volume, int first, List<Place> places) {

    /** A place in an extent's history. */
    public record Place(long epoch, long seq) {}

    /** So many places always fit into the name of a metadata context, which has 4096 bytes. */
    public static final int MOST_NAMED = 150;

    /** No name of a snapshot begins so: it has a colon. */
    private static final String PREFIX = "mark:";

    private static final int MOST_VARINT_BITS = 63;

    /** Copies the list. */
    public SnapshotMark {
        places = List.copyOf(places);
    }

    /** Of a snapshot that is taken. */
    public static SnapshotMark of(SnapshotRow snapshot) {
        return new SnapshotMark(
                snapshot.volume(),
                0,
                snapshot.cuts().stream().map(cut -> new Place(cut.epoch(), cut.seq())).toList());
    }

    /** What it says of some extents. */
    public SnapshotMark part(int from, int count) {
        int start = Math.clamp(from - first, 0, places.size());
        int end = Math.clamp((long) from + count - first, start, places.size());
        return new SnapshotMark(volume, first + start, places.subList(start, end));
    }

    /** The place in the history of an extent; empty if it says nothing of it. */
    public Optional<Place> of(int extent) {
        int at = extent - first;
        return at < 0 || at >= places.size() ? Optional.empty() : Optional.of(places.get(at));
    }

    /** {@code mark:VOLUME:FIRST:PLACES}, for {@link #parse}. */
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

    /** Whether a text is meant to be a mark, not the name of a snapshot. */
    public static boolean isMeant(String text) {
        return text.startsWith(PREFIX);
    }

    /**
     * The same with its cluster, for {@link #parse(String, ClusterId)}. Who keeps a mark needs
     * that: a cluster that is set up anew gives its volumes and changes the same numbers again.
     */
    public String in(ClusterId cluster) {
        return this + ":" + cluster;
    }

    /** What {@link #in} or {@link #toString} wrote; empty if it names another cluster. */
    public static Optional<SnapshotMark> parse(String text, ClusterId here) {
        String[] parts = text.split(":", -1);
        return parts.length == 5 && !parts[4].equals(here.toString())
                ? Optional.empty()
                : parse(text);
    }

    /** The same of whatever cluster; empty if it is not of that form. */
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
