package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.holder;
import static io.ashlar.metadata.catalog.Cluster.server;
import static io.ashlar.metadata.catalog.Cluster.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.ashlar.common.config.Period;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.RequestKey;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.MemoryTables;
import io.ashlar.metadata.table.Tables;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** A catalog with three servers and a manual clock, for the tests of tokens and renaming. */
final class ApiCluster {

    long now = 1_800_000_000_000L;
    final Catalog catalog = new Catalog(Cluster.ID, Duration.ofSeconds(2), () -> now);
    final Tables tables = (Tables) catalog.tables();

    ApiCluster() {
        for (int n = 1; n <= 3; n++) {
            catalog.submit(Cluster.register(n, 1));
            catalog.ask(new Query.Heartbeat(server(n), 1, Cluster.ABLE));
        }
    }

    Answer accepted(Command command) {
        Answer answer = catalog.submit(command);
        assertFalse(answer instanceof Answer.Rejected, answer::toString);
        return answer;
    }

    /** Returns the message of a refusal. */
    String refused(ErrorCode code, Command command) {
        Answer.Rejected rejected =
                assertInstanceOf(Answer.Rejected.class, catalog.submit(command), command::toString);
        assertEquals(code, rejected.code(), rejected::message);
        return rejected.message();
    }

    /** Plans a command without applying it. */
    Event plan(Command command) {
        GroupState group = Cluster.leader(Cluster.able(tables), now);
        return assertInstanceOf(Plan.Proposed.class, Planner.plan(tables, group, command)).event();
    }

    boolean applies(Event event) {
        return Chronicle.apply(tables, new Stamped(event, now, true)) instanceof Outcome.Applied;
    }

    static Command.CreateToken newToken(String name, Role role, String prefix, Quota quota) {
        return new Command.CreateToken(
                name, "%064x".formatted(name.hashCode()), role, prefix, quota, Duration.ofDays(90));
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
        return new Command.CreateVolume(UUID.randomUUID(), name, GIB, 0, new VolumePolicy(3, 1));
    }

    VolumeId make(String name) {
        return view(accepted(newVolume(name))).volume().id();
    }

    VolumeRow row(VolumeId volume) {
        return tables.volumes().get(volume).orElseThrow();
    }

    void attach(VolumeId volume) {
        accepted(new Command.AcquireLease(volume, holder(1, 1), false));
    }

    void detach(VolumeId volume) {
        accepted(new Command.ReleaseLease(volume, holder(1, 1), row(volume).lease().epoch()));
    }

    static Command planSnapshot(String volume, String name) {
        return Cluster.planSnapshot(UUID.randomUUID(), volume, name, 0);
    }

    /** Takes the snapshot "s". */
    SnapshotId snapshot(VolumeId volume) {
        return snapshot(volume, "s");
    }

    SnapshotId snapshot(VolumeId volume, String name) {
        return take(
                volume,
                ((Answer.Snapshots) accepted(planSnapshot(row(volume).name(), name)))
                        .snapshots()
                        .getFirst()
                        .id());
    }

    /** Takes a planned snapshot. */
    SnapshotId take(VolumeId volume, SnapshotId id) {
        attach(volume);
        long epoch = row(volume).lease().epoch();
        accepted(new Command.SnapshotTaken(volume, id, epoch, Cluster.cuts(row(volume), epoch, 5)));
        detach(volume);
        return id;
    }

    static Command.CloneSnapshot cloneOf(String volume, String name) {
        return new Command.CloneSnapshot(
                UUID.randomUUID(), volume, "s", name, 0, new VolumePolicy(3, 1));
    }

    static Command schedule(String... volumes) {
        return new Command.SetSchedule(List.of(volumes), new Period(3600), 0, 2);
    }

    static Command job(String... volumes) {
        return new Command.SetJob(
                List.of(volumes),
                new Recurrence(new Period(3600), 0),
                new BackupTask("/store", "", BackupTask.Keep.ALL),
                1);
    }

    /** Returns the tables as an import of their export builds them. */
    Tables imported() {
        Tables made = new MemoryTables();
        TableCopy.read(tables, row -> TableCopy.put(made, row));
        TableCopy.complete(made);
        return made;
    }
}
