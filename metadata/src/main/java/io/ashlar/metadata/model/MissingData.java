package io.ashlar.metadata.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The label of a volume that has zeros in place of data that could not be copied to it. Its value
 * is {@link #ABANDONED}, or byte ranges as {@code OFFSET+LENGTH,...}. Ashlar cannot know when an
 * application has repaired such a range, so the volume's user may remove the label. Snapshots keep
 * the label that their volume had.
 */
public final class MissingData {
    public static final String LABEL = "ashlar.io/missing-data";

    /** The value after the volume's source was given up. */
    public static final String ABANDONED = "abandoned";

    /** This many ranges fit into a label. */
    private static final int MAX_RANGES = 24;

    private static final Pattern RANGE = Pattern.compile("(\\d{1,18})\\+(\\d{1,18})");

    /** A range in bytes. */
    public record Range(long offset, long length) {
        private long end() {
            return offset + length;
        }

        private Range with(Range later) {
            return new Range(offset, Math.max(end(), later.end()) - offset);
        }
    }

    private MissingData() {}

    /**
     * Returns a value that also covers these ranges. If there are too many, it joins the nearest.
     */
    public static String adding(String value, List<Range> added) {
        if (value.equals(ABANDONED)) {
            return value;
        }
        List<Range> ranges = new ArrayList<>();
        for (Range next :
                Stream.concat(parse(value), added.stream())
                        .sorted(Comparator.comparingLong(Range::offset))
                        .toList()) {
            boolean adjacent = !ranges.isEmpty() && ranges.getLast().end() >= next.offset;
            ranges.add(adjacent ? ranges.removeLast().with(next) : next);
            if (ranges.size() > MAX_RANGES) {
                int nearest =
                        IntStream.range(1, ranges.size())
                                .boxed()
                                .min(
                                        Comparator.comparingLong(i ->
                                                ranges.get(i).offset - ranges.get(i - 1).end()))
                                .orElseThrow();
                ranges.set(nearest - 1, ranges.get(nearest - 1).with(ranges.remove(nearest)));
            }
        }
        return ranges.stream()
                .map(range -> range.offset + "+" + range.length)
                .collect(Collectors.joining(","));
    }

    /** Returns the value for a snapshot, which may also lack what its volume lacks now. */
    public static String ofSnapshot(VolumeRow volume, Map<String, String> snapshotLabels) {
        String own = of(snapshotLabels);
        return own.equals(ABANDONED) ? own : adding(of(volume.labels()), parse(own).toList());
    }

    /** Returns the value among these labels; empty if nothing is missing. */
    public static String of(Map<String, String> labels) {
        return labels.getOrDefault(LABEL, "");
    }

    /** Returns these labels with a value, or without the label if the value is empty. */
    public static Map<String, String> labels(Map<String, String> labels, String value) {
        Map<String, String> next = new TreeMap<>(labels);
        next.compute(LABEL, (_, _) -> value.isEmpty() ? null : value);
        return next;
    }

    private static Stream<Range> parse(String value) {
        return RANGE.matcher(value)
                .results()
                .map(found ->
                        new Range(Long.parseLong(found.group(1)), Long.parseLong(found.group(2))));
    }

    /** Returns where a volume with these labels and this size may lack data. */
    public static List<Range> ranges(Map<String, String> labels, long sizeBytes) {
        return ranges(of(labels), sizeBytes);
    }

    /** Returns the ranges that a value stands for, in a volume of this size. */
    public static List<Range> ranges(String value, long sizeBytes) {
        return value.equals(ABANDONED) ? List.of(new Range(0, sizeBytes)) : parse(value).toList();
    }

    /** Says what a volume lacks, if anything, and what to do. */
    public static Optional<String> describe(VolumeRow volume) {
        return Optional.ofNullable(volume.labels().get(LABEL))
                .map(value ->
                        value.equals(ABANDONED)
                                ? "the source of volume '%s' was abandoned, and the data that it had not copied reads as zeros"
                                        .formatted(volume.name())
                                : "volume '%s' has zeros in place of unreadable data, within the byte ranges (offset+length) %s"
                                        .formatted(volume.name(), adding(value, List.of())))
                .map(cause ->
                        "%s: restore an intact backup over it, or repair its content and run 'ashlar volume label %s %s-'"
                                .formatted(cause, volume.name(), LABEL));
    }
}
