package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.RequestResult;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reduces an answer to the ids of its objects, and builds it again from the current rows. */
public final class RequestResults {

    private RequestResults() {}

    /** Returns the result of a successful command that may have a receipt. */
    public static RequestResult of(Answer answer) {
        return switch (answer) {
            case Answer.Done() -> RequestResult.DONE;
            case Answer.Volume(VolumeView view) ->
                    new RequestResult(
                            !view.volume().live()
                                    ? RequestResult.Kind.RETAINED_VOLUME
                                    : RequestResult.Kind.VOLUME,
                            List.of(view.volume().id().value()));
            case Answer.Snapshots(List<SnapshotRow> rows) ->
                    new RequestResult(
                            RequestResult.Kind.SNAPSHOTS,
                            rows.stream()
                                    .flatMap(row ->
                                            Stream.of(row.volume().value(), row.id().value()))
                                    .toList());
            case Answer.Schedules(List<ScheduleRow> rows) ->
                    new RequestResult(RequestResult.Kind.SCHEDULE, List.of(rows.getFirst().id()));
            case Answer.Jobs jobs ->
                    new RequestResult(RequestResult.Kind.JOB, List.of(jobs.jobs().getFirst().id()));
            default -> throw new IllegalStateException("no receipt can describe " + answer);
        };
    }

    /** Returns the answer with the current rows, or empty if one of its objects was deleted. */
    public static Optional<Answer> answer(TablesView tables, RequestResult result) {
        List<Long> ids = result.ids();
        return switch (result.kind()) {
            case DONE -> Optional.of(new Answer.Done());
            case VOLUME -> volume(tables, ids.getFirst(), VolumeRow::live);
            case RETAINED_VOLUME ->
                    volume(tables, ids.getFirst(), row -> Views.hasName(tables, row));
            case SNAPSHOTS -> snapshots(tables, ids);
            case SCHEDULE, JOB ->
                    VolumeSchedules.find(tables, ids.getFirst())
                            .map(row -> VolumeSchedules.answer(tables, row));
        };
    }

    private static Optional<Answer> volume(
            TablesView tables, long id, Predicate<VolumeRow> exists) {
        return Views.volume(tables, new VolumeId(id))
                .filter(view -> exists.test(view.volume()))
                .map(Answer.Volume::new);
    }

    private static Optional<Answer> snapshots(TablesView tables, List<Long> ids) {
        List<SnapshotRow> rows = new ArrayList<>();
        for (int i = 0; i < ids.size(); i += 2) {
            Views.snapshot(tables, new VolumeId(ids.get(i)), new SnapshotId(ids.get(i + 1)))
                    .filter(row ->
                            !row.deleted() && !DeletionRule.hidesSnapshots(tables, row.volume()))
                    .ifPresent(rows::add);
        }
        return 2 * rows.size() == ids.size()
                ? Optional.of(new Answer.Snapshots(rows))
                : Optional.empty();
    }

    /** Returns the volumes that an answer shows. */
    public static List<VolumeId> volumes(Answer answer) {
        return switch (answer) {
            case Answer.Volume(VolumeView view) -> List.of(view.volume().id());
            case Answer.Snapshots(List<SnapshotRow> rows) ->
                    rows.stream().map(SnapshotRow::volume).toList();
            case Answer.Schedules(List<ScheduleRow> rows) -> rows.getFirst().volumes();
            case Answer.Jobs jobs -> jobs.jobs().getFirst().volumes();
            default -> List.of();
        };
    }
}
