package io.ashlar.ops.host.freeze;

import io.ashlar.common.id.SnapshotId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A snapshot that waits for this machine.
 *
 * @param export the grant under the volume's present name
 * @param group the id of the snapshots that are taken at the same instant
 */
record FreezeRequest(Freezable volume, String export, SnapshotId snapshot, long group) {
    private static final Pattern LINE =
            Pattern.compile("(\\S+:(\\d{1,18})) (\\d{1,18}) ([1-9]\\d{0,17}) (\\d{1,18})");

    /** Returns the request in a line of a server's answer, if it concerns one of these volumes. */
    static Optional<FreezeRequest> parse(String line, Collection<Freezable> owned) {
        Matcher fields = LINE.matcher(line);
        if (!fields.matches()) {
            return Optional.empty();
        }
        return owned.stream()
                .filter(one -> one.grant().number() == Long.parseLong(fields.group(2)))
                .filter(one -> one.volumeId() == Long.parseLong(fields.group(3)))
                .findFirst()
                .map(one ->
                        new FreezeRequest(
                                one,
                                fields.group(1),
                                new SnapshotId(Long.parseLong(fields.group(4))),
                                Long.parseLong(fields.group(5))));
    }

    /** Whether one freeze must serve both. A guest is frozen with all its disks. */
    boolean belongsWith(FreezeRequest other) {
        return group == other.group
                || volume.equals(other.volume)
                || (!volume.guest().isEmpty() && volume.guest().equals(other.volume.guest()));
    }

    /** Divides requests into the smallest sets that can be frozen independently. */
    static List<List<FreezeRequest>> batches(List<FreezeRequest> requests) {
        List<List<FreezeRequest>> batches = new ArrayList<>();
        for (FreezeRequest request : requests) {
            List<List<FreezeRequest>> joined =
                    batches.stream()
                            .filter(batch -> batch.stream().anyMatch(request::belongsWith))
                            .toList();
            batches.removeAll(joined);
            batches.add(
                    Stream.concat(joined.stream().flatMap(List::stream), Stream.of(request))
                            .toList());
        }
        return batches;
    }
}
