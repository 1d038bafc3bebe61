package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.cloneSnapshot;
import static io.ashlar.metadata.catalog.Cluster.eventOf;
import static io.ashlar.metadata.catalog.Cluster.releaseLease;
import static io.ashlar.metadata.catalog.Cluster.snapshotTaken;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.apply.Outcome;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.RequestKey;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.StorageQuota;
import io.ashlar.metadata.model.VolumePolicy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** A catalog with three servers and a manual clock, for the tests of tokens and renaming. */
final class ApiCluster extends CatalogFixture {

    ApiCluster() {
        now = 1_800_000_000_000L;
        startServers(3);
    }

    /** Plans a command without applying it. */
    Event plan(Command command) {
        GroupState group = Cluster.leader(Cluster.able(tables), now);
        return eventOf(Planner.plan(tables, group.view(), command));
    }

    boolean applies(Event event) {
        return Chronicle.apply(tables, new Stamped(event, now, true)) instanceof Outcome.Applied;
    }

    static Command.CreateToken newToken(String name, Role role, String prefix, Quota quota) {
        return newToken(name, role, prefix, quota, StorageQuota.NONE);
    }

    static Command.CreateToken newToken(
            String name, Role role, String prefix, Quota quota, StorageQuota storage) {
        return new Command.CreateToken(
                name,
                "%064x".formatted(name.hashCode()),
                role,
                prefix,
                quota,
                Duration.ofDays(90),
                storage);
    }

    long token(String name, Role role, String prefix, Quota quota) {
        return ((Answer.Tokens) accepted(newToken(name, role, prefix, quota)))
                .tokens()
                .getFirst()
                .id();
    }

    static Command as(long token, Command command) {
        return new Command.OnBehalf(token, Optional.empty(), Optional.empty(), command);
    }

    static Command keyed(long token, long key, Command command) {
        return new Command.OnBehalf(
                token, Optional.of(new RequestKey(new UUID(9, key), 1)), Optional.empty(), command);
    }

    static Command.CreateVolume newVolume(String name) {
        return Cluster.newVolume(name, GIB, new VolumePolicy(3, 1));
    }

    VolumeId make(String name) {
        return volumeAfter(newVolume(name)).id();
    }

    void attach(VolumeId volume) {
        accepted(acquireLease(volume, 1));
    }

    void detach(VolumeId volume) {
        accepted(releaseLease(volume, 1, row(volume).lease().epoch()));
    }

    /** Takes the snapshot "s". */
    SnapshotId snapshot(VolumeId volume) {
        return snapshot(volume, "s");
    }

    SnapshotId snapshot(VolumeId volume, String name) {
        return take(volume, plannedSnapshot(row(volume).name(), name).id());
    }

    /** Takes a planned snapshot. */
    SnapshotId take(VolumeId volume, SnapshotId id) {
        attach(volume);
        long epoch = row(volume).lease().epoch();
        accepted(snapshotTaken(row(volume), id, epoch, 5));
        detach(volume);
        return id;
    }

    static Command.CloneSnapshot cloneOf(String volume, String name) {
        return cloneSnapshot(volume, "s", name, 3);
    }

    static Command schedule(String... volumes) {
        return new Command.SetSchedule(
                List.of(volumes),
                ScheduleSettings.ofSnapshots(new Recurrence(new Period(3600), 0), 2),
                0);
    }

    static Command job(String... volumes) {
        return job(Optional.empty(), volumes);
    }

    static Command job(Optional<Period> drillEvery, String... volumes) {
        return new Command.SetSchedule(
                List.of(volumes),
                ScheduleSettings.ofBackups(
                        new Recurrence(new Period(3600), 0),
                        new BackupTask("/store", "", BackupTask.Keep.ALL),
                        drillEvery),
                1);
    }

    /** Adds an hourly snapshot schedule, and returns its id. */
    long addSchedule(String volume) {
        return ((Answer.Schedules) accepted(schedule(volume))).schedules().getFirst().id();
    }

    /** Adds an hourly backup schedule, and returns its id. */
    long addJob(String volume) {
        return ((Answer.Jobs) accepted(job(volume))).jobs().getFirst().id();
    }
}
