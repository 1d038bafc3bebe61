package io.ashlar.ops.volume;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ExtentId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.UnreadableRange;
import io.ashlar.metadata.model.VolumeReference;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.cluster.Answers;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Ends the wait for a copy that cannot finish, because it has stalled or its coordinator reports
 * unreadable data.
 */
public final class BlockedCopies {

    private final MetadataClient metadata;
    private final List<UnreadableRange> ranges;
    private final List<Problem> stalled;

    /** Takes the ranges from a list of servers that includes their reports. */
    public BlockedCopies(MetadataClient metadata, Answer.Servers servers) {
        this.metadata = metadata;
        this.stalled =
                servers.problems().stream()
                        .filter(problem -> problem.is(ProblemKind.COPY_STALLED))
                        .toList();
        this.ranges =
                servers.reports().values().stream()
                        .flatMap(report -> report.load().unreadable().stream())
                        .toList();
    }

    public static BlockedCopies read(MetadataClient metadata) {
        return new BlockedCopies(metadata, Answers.retryWhileUnavailable(metadata::serverDetails));
    }

    /**
     * Throws {@code CORRUPT} if a resync is blocked in an extent that has one of the awaited
     * mirrors, and {@code UNAVAILABLE} if a copy has stalled in a volume that has one.
     */
    public void checkResyncs(Predicate<LocationRow> awaited) {
        for (Problem problem : stalled) {
            if (Answers.retryWhileUnavailable(
                            () -> new VolumeLookup(metadata).find(problem.subject()))
                    .filter(view -> view.locations().values().stream().anyMatch(awaited))
                    .isPresent()) {
                throw new StorageException(ErrorCode.UNAVAILABLE, problem.message());
            }
        }
        for (UnreadableRange range : ranges) {
            if (!range.inherited()) {
                volume(range)
                        .filter(view -> mirrors(view, range).anyMatch(awaited))
                        .ifPresent(view -> {
                            throw blocked(range, view);
                        });
            }
        }
    }

    /**
     * Throws {@code CORRUPT} if any copy of this volume is blocked, and {@code UNAVAILABLE} if one
     * has stalled.
     */
    public void checkVolume(VolumeView view) {
        for (Problem problem : stalled) {
            if (problem.subject().equals(VolumeReference.of(view))) {
                throw new StorageException(ErrorCode.UNAVAILABLE, problem.message());
            }
        }
        for (UnreadableRange range : ranges) {
            if (range.volume().equals(view.volume().id())) {
                throw blocked(range, view);
            }
        }
    }

    private static Stream<LocationRow> mirrors(VolumeView view, UnreadableRange range) {
        ExtentId extent =
                view.volume().extents().get((int) (range.offset() / view.volume().extentBytes()));
        return view.locations().values().stream().filter(at -> at.extent().equals(extent));
    }

    /** Returns empty if the volume was removed after the report. */
    private Optional<VolumeView> volume(UnreadableRange range) {
        return Answers.retryWhileUnavailable(
                () -> metadata.findView(new Query.ReadVolume(range.volume())));
    }

    private static StorageException blocked(UnreadableRange range, VolumeView view) {
        return new StorageException(
                ErrorCode.CORRUPT,
                range.problem(VolumeReference.of(view), view.volume().hasSource()).message()
                        + "; the copy is retried in the background");
    }
}
