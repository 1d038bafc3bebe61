package io.ashlar.metadata.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.health.Health;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumeRow;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Holds each long operation halfway, and runs every command and every periodic task against it.
 * Either the second is refused with a reason, or both end correctly. {@link PairStorage} checks the
 * data after every event.
 */
class PairsTest {

    private static final int HELD_STEPS = 3;
    private static final int MAX_STEPS = 40;
    private static final PairCluster INITIAL = new PairCluster();

    private static final PairCluster INSTANT = new PairCluster(true);

    private enum Space {
        ROOM,
        /** The first operation fits, and no further work does. */
        TIGHT,
        /** Clients fill the devices while the first operation is held. */
        FULL
    }

    private enum Timing {
        /** The second operation is planned and applied when the first is halfway. */
        HALFWAY,
        /** It is planned before the first begins, and applied when that is halfway. */
        PLANNED_BEFORE,
        /** It is planned before the first begins, and applied right after its first command. */
        PLANNED_JUST_BEFORE
    }

    @Test
    void everyCommandIsCovered() {
        Set<Class<?>> missing = new HashSet<>(List.of(Command.class.getPermittedSubclasses()));
        for (Command command : PairCommands.of(new PairCluster())) {
            missing.remove(command.getClass());
            if (command instanceof Command.OnBehalf delegated) {
                missing.remove(delegated.command().getClass());
            }
        }

        assertEquals(Set.of(), missing, "add these to PairCommands");
    }

    /** A periodic task is a class from which the leader's loop gets commands. */
    @Test
    void everyPeriodicTaskIsCovered() throws ClassNotFoundException {
        Class<?> loop = Class.forName("io.ashlar.metadata.raft.LeaderDuties");
        Set<Class<?>> tasks = new HashSet<>();
        for (JavaAccess<?> access :
                new ClassFileImporter().importClass(loop).getAccessesFromSelf()) {
            Class<?> owner = access.getTargetOwner().reflect();
            for (Method method : owner.getDeclaredMethods()) {
                if (owner != loop
                        && method.getName().equals(access.getName())
                        && method.getGenericReturnType()
                                .getTypeName()
                                .contains(Command.class.getName())) {
                    tasks.add(owner);
                }
            }
        }

        assertEquals(
                tasks,
                Stream.of(PeriodicTask.values())
                        .map(task -> task.type)
                        .collect(Collectors.toSet()));
    }

    @ParameterizedTest
    @EnumSource
    void everyPeriodicTaskCanBeGivenWork(PeriodicTask task) {
        assertNotEquals(List.of(), task.trigger(new PairCluster()));
    }

    @ParameterizedTest
    @EnumSource
    void everyOtherOperationIsRefusedOrBothEndCorrectly(LongOperation first) {
        List<String> failures = new ArrayList<>();
        for (Space space : Space.values()) {
            new Situation(first, space, Timing.HALFWAY, failures).runAll();
        }
        new Situation(first, Space.FULL, Timing.PLANNED_BEFORE, failures).runAll();
        new Situation(first, Space.ROOM, Timing.PLANNED_JUST_BEFORE, failures).runAll();

        assertTrue(
                failures.isEmpty(),
                () -> failures.size() + " pairs fail:\n" + String.join("\n", failures));
    }

    @ParameterizedTest
    @EnumSource
    void aVolumeThatIsDeletedHalfwayComesBackWithItsContent(LongOperation first) {
        for (Timing timing : List.of(Timing.HALFWAY, Timing.PLANNED_JUST_BEFORE)) {
            Situation situation = new Situation(first, Space.ROOM, timing, List.of());
            PairCluster cluster = situation.afterBeginning();
            Command delete = new Command.DeleteVolume("db", true, true);
            cluster.keepDeletedVolumes(PairCluster.HOURLY);
            if (first.work == PairWorkers.Work.REPLICATION) {
                assertFalse(cluster.succeeds(delete));
                continue;
            }
            cluster.accepted(delete);
            cluster.step();
            cluster.accepted(new Command.UndeleteVolume(cluster.db, ""));
            boolean continues =
                    switch (first.work) {
                        case COPY, FLATTEN -> true;
                        case REWRITE -> timing == Timing.HALFWAY;
                        default -> false;
                    };
            situation.finish(cluster, continues ? List.of() : List.of(delete));
            assertNotEquals(PairStorage.MIXED, cluster.storage.content(cluster.db));
        }
    }

    /** The servers' reports are older than the second command, and may name what it has removed. */
    @ParameterizedTest
    @EnumSource
    void noCommandHidesABlockThatIsLostHalfway(LongOperation first) {
        Situation situation = new Situation(first, Space.ROOM, Timing.HALFWAY, List.of());
        PairCluster planner = situation.withLostBlocks();
        for (Event event : planner.planAll(PairCommands.of(planner))) {
            PairCluster cluster = situation.withLostBlocks();
            cluster.apply(event);

            if (cluster.tables.volumes().get(cluster.db).filter(VolumeRow::live).isEmpty()) {
                continue;
            }
            Health health = new Health(cluster.tables, cluster.group().view(), Set.of());
            VolumeCondition db = health.of(cluster.volume(cluster.db));
            boolean known = db.reachable() > 0;
            assertEquals(
                    known,
                    db.fault(VolumeFault.Kind.UNREADABLE_BLOCK).isPresent(),
                    event::toString);
            assertEquals(
                    known && cluster.snapshots(cluster.db).stream().anyMatch(SnapshotRow::taken),
                    db.fault(VolumeFault.Kind.SNAPSHOT_DAMAGED).isPresent(),
                    event::toString);
        }
    }

    /** Each command is planned both before and after the deletion, and applied after it. */
    @Test
    void onlyAPurgeKeepsADeletedVolumeFromComingBackWhole() {
        for (Command command : PairCommands.of(INITIAL)) {
            for (boolean early : List.of(true, false)) {
                PairCluster cluster = new PairCluster(INITIAL);
                cluster.report();
                cluster.keepDeletedVolumes(PairCluster.HOURLY);
                List<Event> planned = cluster.planAll(List.of(command));
                cluster.accepted(new Command.DeleteVolume("db", false, true));
                (early ? planned : cluster.planAll(List.of(command))).forEach(cluster::apply);
                cluster.step();
                if (!early && command.equals(new Command.PurgeVolume(cluster.db, 0, ""))) {
                    assertTrue(cluster.tables.volumes().get(cluster.db).isEmpty());
                    continue;
                }
                assertTrue(
                        cluster.volume(cluster.db).recoverable()
                                || command instanceof Command.UndeleteVolume,
                        command::toString);
                cluster.accepted(
                        new Command.UndeleteVolume(cluster.db, cluster.volume(cluster.db).name()));
                assertEquals(
                        INITIAL.snapshots(cluster.db).stream().map(SnapshotRow::key).toList(),
                        cluster.snapshots(cluster.db).stream().map(SnapshotRow::key).toList(),
                        command::toString);
                assertEquals(
                        PairCluster.GOLD, cluster.volume(cluster.db).labels(), command::toString);
                assertEquals(
                        PairCluster.TWO_MIRRORS,
                        cluster.volume(cluster.db).policy(),
                        command::toString);
                assertTrue(cluster.tables.jobs().get(cluster.job).isPresent(), command::toString);
            }
        }
    }

    private record Situation(
            LongOperation first, Space space, Timing timing, List<String> failures) {

        void runAll() {
            check("nothing", () -> finish(afterBeginning(), List.of()));
            PairCluster planner = isEarly() ? beforeBeginning() : afterBeginning();
            PairCluster cluster = afterBeginning();
            for (Command command : PairCommands.of(planner)) {
                // A refused command or a stale event changes nothing, so the cluster is used again.
                if (planner.plan(command) instanceof Plan.Proposed(Event event)
                        && changes(cluster, command, event)) {
                    cluster = afterBeginning();
                }
            }
            for (PeriodicTask task : PeriodicTask.values()) {
                check(task, () -> run(task));
            }
        }

        private boolean changes(PairCluster cluster, Command command, Event event) {
            AtomicBoolean stale = new AtomicBoolean();
            check(
                    command,
                    () -> {
                        stale.set(cluster.apply(event).isEmpty());
                        if (!stale.get()) {
                            finish(cluster, List.of(command));
                        }
                    });
            return !stale.get();
        }

        private void run(PeriodicTask task) {
            PairCluster cluster = isEarly() ? beforeBeginning() : afterBeginning();
            List<Event> events = cluster.planAll(task.trigger(cluster));
            if (isEarly()) {
                if (!first.begin(cluster)) {
                    return;
                }
                advance(cluster);
            }
            events.forEach(cluster::apply);
            finish(cluster, List.of());
        }

        private void check(Object second, Runnable pair) {
            try {
                pair.run();
            } catch (AssertionError | RuntimeException e) {
                failures.add("%s, %s, %s, with %s: %s".formatted(first, space, timing, second, e));
            }
        }

        private boolean isEarly() {
            return timing != Timing.HALFWAY;
        }

        private PairCluster beforeBeginning() {
            PairCluster cluster =
                    new PairCluster(first == LongOperation.INSTANT_RESTORE ? INSTANT : INITIAL);
            // The leader cannot count work that it has planned but not applied.
            cluster.storage.stopsAtHeadroom = isEarly();
            if (space == Space.TIGHT) {
                cluster.storage.leaveFree(
                        PairStorage.CAPACITY / 10 + first.bytes + 10 * PairCluster.MIB);
            }
            cluster.report();
            return cluster;
        }

        private PairCluster afterBeginning() {
            PairCluster cluster = beforeBeginning();
            assertTrue(first.begin(cluster), "it is refused");
            assertTrue(advance(cluster), "it does not get halfway");
            return cluster;
        }

        private PairCluster withLostBlocks() {
            PairCluster cluster = afterBeginning();
            cluster.storage.damaged = Set.of(cluster.base, cluster.db);
            cluster.report();
            return cluster;
        }

        private static boolean lowersMirrors(Command command) {
            return command instanceof Command.ConfigureVolume c
                    && c.next().mirrors() < c.expected().mirrors();
        }

        /** Runs the first operation up to the second, and returns whether it got there. */
        private boolean advance(PairCluster cluster) {
            if (timing == Timing.PLANNED_JUST_BEFORE) {
                return true;
            }
            for (int i = 0; i < MAX_STEPS && !first.isHalfway(cluster); i++) {
                cluster.step();
            }
            first.hold(cluster);
            if (space == Space.FULL) {
                cluster.storage.leaveFree(PairCluster.MIB);
                cluster.report();
            }
            return first.isHalfway(cluster);
        }

        /**
         * Lets the second operation run while the first is held, then both with the space that they
         * have, and then both with room.
         */
        private void finish(PairCluster cluster, List<Command> second) {
            boolean ended =
                    second.stream().anyMatch(command -> first.isEndedBy(command, isEarly()));
            for (int i = 0; i < HELD_STEPS; i++) {
                cluster.step();
            }
            for (int i = 0; i < MAX_STEPS; i++) {
                if (i == HELD_STEPS) {
                    cluster.recover();
                    if (first == LongOperation.REPAIR
                            && second.stream().anyMatch(command -> lowersMirrors(command))) {
                        // The lost server's mirror is surplus, and only a drain gives it up.
                        cluster.submit(new Command.DrainServer(Cluster.server(2), true));
                    }
                }
                first.resume(cluster);
                cluster.step();
                if (cluster.isSettled() && (ended || first.hasResult(cluster))) {
                    return;
                }
            }
            fail(
                    cluster.isSettled()
                            ? "the first operation ends without its result"
                            : "the work does not end");
        }
    }
}
