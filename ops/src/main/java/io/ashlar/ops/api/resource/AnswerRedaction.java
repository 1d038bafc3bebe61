package io.ashlar.ops.api.resource;

import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.value.Copy;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.AppliedSchedule;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.JobState;
import io.ashlar.metadata.model.RecoverableVolume;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.model.SelectorRow;
import io.ashlar.metadata.model.SelectorStatus;
import io.ashlar.metadata.model.StoreReference;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.api.job.ApiSettings;
import io.ashlar.ops.api.job.OfferedStores;
import io.ashlar.ops.api.job.PathRedaction;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.EventVisibility;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Hides from the command line what the API instance needs for its own work, and the public routes
 * do not show. No token gets a wrapped key or a join token, and the stores that the API offers
 * appear by name. A token with a prefix gets no other store, and nothing about the runners'
 * machines.
 */
final class AnswerRedaction {
    private static final String HIDDEN = EventVisibility.HIDDEN;

    private final Call call;
    private final ApiSettings settings;
    private final boolean tenant;
    private @Nullable OfferedStores stores;

    AnswerRedaction(Call call, ApiSettings settings) {
        this.call = call;
        this.settings = settings;
        this.tenant = !call.token().prefix().isEmpty();
    }

    Answer apply(Answer answer) {
        return switch (answer) {
            case Answer.Volume a -> new Answer.Volume(view(a.view()));
            case Answer.Volumes a ->
                    new Answer.Volumes(map(a.volumes(), this::volume), a.health(), a.next());
            case Answer.DeletedVolumes a ->
                    new Answer.DeletedVolumes(map(a.volumes(), this::deleted), a.next());
            case Answer.Jobs a ->
                    new Answer.Jobs(
                            map(a.jobs(), this::schedule),
                            map(a.runners(), this::runner),
                            map(a.backups(), this::backup),
                            a.nowMillis());
            case Answer.AppliedSchedules a ->
                    new Answer.AppliedSchedules(map(a.schedules(), this::applied));
            case Answer.Selectors a ->
                    new Answer.Selectors(
                            map(a.selectors(), this::selector), a.volumes(), a.applying());
            case Answer.Machines a -> new Answer.Machines(a.list(), List.of(), a.nowMillis());
            case Answer.Drills a when tenant ->
                    new Answer.Drills(map(a.drills(), this::drill), map(a.jobs(), this::schedule));
            default -> answer;
        };
    }

    private static <T> List<T> map(List<T> rows, UnaryOperator<T> change) {
        return rows.stream().map(change).toList();
    }

    private VolumeView view(VolumeView view) {
        return Copy.of(VolumeView.class, view)
                .with(VolumeView::volume, volume(view.volume()))
                .build();
    }

    private VolumeRow volume(VolumeRow row) {
        Optional<WrappedKey> key =
                row.policy().key().map(real -> new WrappedKey(real.id(), real.master(), "hidden"));
        return row.withPolicy(row.policy().withKey(key));
    }

    private RecoverableVolume deleted(RecoverableVolume kept) {
        return new RecoverableVolume(
                volume(kept.row()), kept.deletedMillis(), kept.expiresMillis());
    }

    private static String hidden(String text) {
        return text.isEmpty() ? text : HIDDEN;
    }

    private OfferedStores stores() {
        if (stores == null) {
            stores = settings.offered(call);
        }
        return stores;
    }

    private String store(String location) {
        return stores().nameAt(location).orElse(tenant ? HIDDEN : location);
    }

    private BackupTask task(BackupTask task) {
        String store = store(task.store());
        String key =
                StoreReference.name(task.keyFile()).isPresent()
                        ? task.keyFile()
                        : hidden(task.keyFile());
        return store.equals(task.store()) && !tenant
                ? task
                : new BackupTask(store, key, task.keep());
    }

    private JobRow schedule(JobRow row) {
        UnaryOperator<String> text =
                stores().nameAt(row.task().store()).isPresent()
                        ? new PathRedaction(settings)::apply
                        : AnswerRedaction::hidden;
        return new JobRow(
                row.id(),
                row.volumes(),
                row.settings().withBackup(this::task),
                tenant ? state(row.state(), text) : row.state());
    }

    private static JobState state(JobState state, UnaryOperator<String> text) {
        return Copy.of(JobState.class, state)
                .with(JobState::runnerName, hidden(state.runnerName()))
                .with(JobState::failure, text.apply(state.failure()))
                .build();
    }

    private DrillRow drill(DrillRow row) {
        return Copy.of(DrillRow.class, row)
                .with(DrillRow::state, state(row.state(), AnswerRedaction::hidden))
                .with(DrillRow::damage, hidden(row.damage()))
                .build();
    }

    private RunnerRow runner(RunnerRow row) {
        return tenant ? new RunnerRow(row.id(), HIDDEN, row.job()) : row;
    }

    private BackupRow backup(BackupRow row) {
        return new BackupRow(
                row.volume(),
                row.snapshot(),
                row.atMillis(),
                store(row.store()),
                row.name(),
                List.of());
    }

    private AppliedSchedule applied(AppliedSchedule row) {
        return new AppliedSchedule(
                row.settings().withBackup(this::task),
                row.derived(),
                row.shared(),
                row.restricted());
    }

    private SelectorStatus selector(SelectorStatus status) {
        SelectorRow row = status.row();
        SelectorRow shown =
                new SelectorRow(row.id(), row.labels(), row.settings().withBackup(this::task));
        return Copy.of(SelectorStatus.class, status).with(SelectorStatus::row, shown).build();
    }
}
