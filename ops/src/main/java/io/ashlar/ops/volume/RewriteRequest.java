package io.ashlar.ops.volume;

import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Identifies a request to rewrite a volume. All attempts of an API job have the same request.
 *
 * @param suffix the end of the name of the snapshot that keeps the previous content
 */
public record RewriteRequest(UUID id, String suffix) {

    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** Returns a request that is not repeated. */
    public static RewriteRequest once() {
        return withId(UUID.randomUUID());
    }

    static RewriteRequest withId(UUID id) {
        return new RewriteRequest(id, STAMP.format(Instant.now()));
    }

    /** Returns the request of an API job. Its snapshot's name is that of no other request. */
    public static RewriteRequest ofJob(UUID job, Instant createdAt) {
        return new RewriteRequest(
                job, STAMP.format(createdAt) + "-" + job.toString().substring(0, 8));
    }

    /** Returns an unused name for the snapshot of the previous content. */
    String newSnapshotName(RewriteSource.Kind kind, VolumeView view, Optional<RewriteRow> earlier) {
        Set<String> taken =
                view.namedSnapshots().stream()
                        .map(SnapshotRow::name)
                        .collect(Collectors.toCollection(HashSet::new));
        earlier.ifPresent(row -> taken.add(row.previous()));
        String name = prefix(kind);
        for (int number = 2; taken.contains(name); number++) {
            name = prefix(kind) + "-" + number;
        }
        return name;
    }

    /** Finds the snapshot of the previous content, after the request has finished. */
    public Optional<SnapshotName> keptSnapshot(RewriteSource.Kind kind, VolumeView view) {
        return view.namedSnapshots().reversed().stream()
                .filter(row -> row.name().startsWith(prefix(kind)))
                .findFirst()
                .map(row -> new SnapshotName(view.volume().name(), row.name()));
    }

    private String prefix(RewriteSource.Kind kind) {
        return "until-" + kind.word() + "-" + suffix;
    }
}
