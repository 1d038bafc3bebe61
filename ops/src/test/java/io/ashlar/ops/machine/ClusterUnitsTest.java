package io.ashlar.ops.machine;

import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.Opener;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AttachedClient;
import io.ashlar.metadata.model.MaintenanceWindow.Check;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.raft.PeerState;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.systemd.Unit;
import io.ashlar.ops.systemd.UnitState;
import io.ashlar.ops.systemd.Units;
import io.ashlar.ops.systemd.Units.Action;
import io.ashlar.ops.testing.MemoryCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests the rolling restart, the shutdown and the start against a fake systemd, without waiting.
 */
class ClusterUnitsTest {
    private static final List<String> MACHINES = List.of("server-1", "server-2", "server-3");
    private static final UnitState RUNNING = new UnitState("active", "first", true);

    private final MemoryCluster cluster = new MemoryCluster(() -> 1_000);
    private final VolumeView volume;
    private final Map<String, UnitState> states = new HashMap<>();
    private final Map<String, List<String>> mistakes = new HashMap<>();
    private final List<String> steps = new ArrayList<>();

    /** What happens right after a step, such as "RESTART SERVER server-1". */
    private final Map<String, Runnable> after = new HashMap<>();

    private Duration timeout = Duration.ZERO;
    private String deadMachine = "";
    private PeerState thirdPeer = peer(3, PeerState.Role.FOLLOWER, 0);

    ClusterUnitsTest() {
        List.of(1, 2, 3).forEach(cluster::addServer);
        volume = cluster.create("db", 3);
    }

    private static PeerState peer(int number, PeerState.Role role, long behind) {
        return new PeerState(new HostPort("host-" + number, 6000), role, behind, role.name());
    }

    private UnitState systemctl(String machine, Action action, Unit unit) {
        if (machine.equals(deadMachine)) {
            throw new StorageException(ErrorCode.UNAVAILABLE, "no route");
        }
        String daemon = unit + " " + machine;
        if (action != Action.SHOW) {
            steps.add(action + " " + daemon);
            states.put(
                    daemon,
                    new UnitState(
                            action == Action.STOP ? "inactive" : "active",
                            "id-" + steps.size(),
                            true));
            after.getOrDefault(steps.getLast(), () -> {}).run();
        }
        return states.getOrDefault(daemon, RUNNING);
    }

    private ClusterUnits units() {
        Map<String, Units> machines = new HashMap<>();
        MACHINES.forEach(name ->
                machines.put(
                        name,
                        new Units() {
                            @Override
                            public UnitState request(Action action, Unit unit) {
                                return systemctl(name, action, unit);
                            }

                            @Override
                            public List<String> mistakes(Unit unit) {
                                return mistakes.getOrDefault(unit + " " + name, List.of());
                            }
                        }));
        return new ClusterUnits(machines, timeout, _ -> {});
    }

    private void restart() {
        restartThrough(cluster);
    }

    private void restartThrough(MetadataClient metadata) {
        new RollingRestart(
                        units(),
                        metadata,
                        () ->
                                List.of(
                                        peer(1, PeerState.Role.LEADER, 0),
                                        peer(2, PeerState.Role.FOLLOWER, 0),
                                        thirdPeer),
                        Check.SPARE_COPY)
                .run();
    }

    private void shutDown() {
        ClusterShutdown shutdown = new ClusterShutdown(units());
        shutdown.requireIdle(ClusterAccess.over(cluster, Optional::empty));
        shutdown.stop(List::of);
    }

    private static List<String> everywhere(Action action, Unit... order) {
        return Stream.of(order)
                .flatMap(unit -> MACHINES.stream().map(name -> action + " " + unit + " " + name))
                .toList();
    }

    private List<String> inMaintenance() {
        return cluster.servers().servers().stream()
                .filter(ServerRow::inMaintenance)
                .map(row -> row.id().name())
                .toList();
    }

    @Test
    void restartsPeersFirstAndEachServerInMaintenanceMode() {
        for (String name : MACHINES) {
            after.put("RESTART SERVER " + name, () -> assertEquals(List.of(name), inMaintenance()));
            states.put("RUNNER " + name, new UnitState("inactive", "", false));
        }
        restart();
        assertEquals(everywhere(Action.RESTART, Unit.METADATA, Unit.SERVER, Unit.API), steps);
        assertEquals(List.of(), inMaintenance());
    }

    @Test
    void restartsTheProcessOfARunnerAndAnApiOnceAndAwaitsBoth() {
        after.put(
                "RESTART RUNNER server-1",
                () -> states.put("API server-1", new UnitState("active", "second", true)));
        after.put(
                "RESTART RUNNER server-2",
                () -> states.put("API server-2", new UnitState("activating", "second", true)));
        assertFails("ashlar-api on server-2 is still activating", this::restart);
        assertEquals(
                List.of("RESTART RUNNER server-1", "RESTART RUNNER server-2"),
                steps.subList(6, steps.size()));
    }

    @Test
    void restartsNothingWhileAnythingIsDownOrNotUnderControl() {
        thirdPeer = peer(3, PeerState.Role.SILENT, 0);
        assertFails("host-3:6000", this::restart);
        cluster.accept(
                new Command.EnterMaintenance(
                        new ServerId("server-1"), Duration.ofHours(1), Check.NONE));
        assertFails("maintenance exit server-1", this::restart);
        cluster.addServer(4);
        assertFails("'server-4' does not run as ashlar-server", this::restart);
        cluster.expire(2);
        assertFails("'server-2' is down", this::restart);
        deadMachine = "server-3";
        assertFails("'server-3' cannot be controlled", this::restart);
        assertEquals(List.of(), steps);
    }

    @Test
    void restartsNothingIfADaemonWouldRefuseItsConfiguration() {
        mistakes.put("SERVER server-3", List.of("server.conf: line 7 is refused"));

        assertFails("on machine 'server-3', server.conf: line 7", this::restart);
        assertEquals(List.of(), steps);
    }

    @Test
    void aPeerThatLagsEndsTheRestart() {
        after.put(
                "RESTART METADATA server-1", () -> thirdPeer = peer(3, PeerState.Role.FOLLOWER, 9));
        assertFails("have not caught up", this::restart);
        assertEquals(1, steps.size());
    }

    @Test
    void aProcessThatWasNotReplacedEndsTheRestart() {
        after.put("RESTART SERVER server-1", states::clear);
        assertFails("ashlar-server on server-1 is still active", this::restart);
        assertEquals("RESTART SERVER server-1", steps.getLast());
    }

    @Test
    void aServerThatFailsMeanwhileEndsTheRestart() {
        after.put("RESTART SERVER server-1", () -> cluster.expire(3));
        assertFails("server-3 is down", this::restart);
        assertEquals("RESTART SERVER server-1", steps.getLast());
    }

    @Test
    void waitsForASessionThatExpiredDuringAChangeOfLeader() {
        timeout = Duration.ofMinutes(1);
        after.put("RESTART METADATA server-3", () -> cluster.expire(3));
        Command renewal =
                new Command.ReturnServer(new ServerId("server-3"), cluster.process(3).nonce());
        restartThrough(
                new MetadataClient() {
                    @Override
                    public Answer ask(Query query) {
                        Answer answer = cluster.ask(query);
                        if (query instanceof Query.ListServers
                                && cluster.asked(Query.ListServers.class) == 3) {
                            cluster.accept(renewal);
                        }
                        return answer;
                    }

                    @Override
                    public void close() {}

                    @Override
                    public Answer submit(Command command) {
                        return cluster.submit(command);
                    }
                });
        assertEquals("RESTART API server-3", steps.getLast());
    }

    @Test
    void shutsDownInOrderAndCanBeRepeatedWithoutTheMetadataGroup() {
        shutDown();
        long queries = cluster.asked(Query.ListServers.class);
        shutDown();
        assertEquals(queries, cluster.asked(Query.ListServers.class));
        assertEquals(
                everywhere(Action.STOP, Unit.API, Unit.RUNNER, Unit.SERVER, Unit.METADATA), steps);
    }

    @Test
    void aVolumeInUsePreventsTheShutdown() {
        cluster.accept(new Command.AcquireLease(volume.volume().id(), cluster.process(1), false));
        assertFails("uses volume db", this::shutDown);
        assertEquals(List.of(), steps);
    }

    @Test
    void anOwnerPreventsTheShutdownOnlyWhileItIsConnected() {
        VolumeId id = volume.volume().id();
        UUID web = new UUID(1, 1);
        cluster.accept(
                new Command.TakeVolume(id, new Opener("web", web, web, "nbd0", web, ""), false));
        cluster.accept(new Command.AcquireLease(id, cluster.process(1), false));
        List.of(2, 3).forEach(cluster::reportClients);
        cluster.reportClients(
                1, new AttachedClient(id, cluster.process(1).server(), "nbd", "10.0.0.7", false));
        assertFails("uses volume db", this::shutDown);

        cluster.reportClients(1);
        shutDown();
        assertTrue(steps.contains("STOP SERVER server-1"));
    }

    @Test
    void aServerThatWouldKeepRunningPreventsTheShutdown() {
        cluster.addServer(4);
        assertFails("'server-4' does not run as ashlar-server", this::shutDown);
        assertEquals(List.of(), steps);
    }

    @Test
    void theOtherMachinesStopAndStartWithoutADeadOne() {
        deadMachine = "server-3";
        assertFails("'server-3' cannot be controlled", this::shutDown);
        assertEquals(8, steps.size());
        assertFails("'server-3' cannot be controlled", () -> new ClusterShutdown(units()).start());
        assertTrue(states.values().stream().allMatch(UnitState::serving));
    }

    @Test
    void aServerThatWasKilledIsNoCleanShutdown() {
        after.put(
                "STOP SERVER server-2",
                () -> states.put("SERVER server-2", new UnitState("failed", "", true)));
        assertFails("ashlar-server on server-2 did not stop cleanly", this::shutDown);
        assertEquals("STOP METADATA server-3", steps.getLast());
    }

    @Test
    void aDaemonOutsideSystemdIsNoCompleteShutdown() {
        Supplier<List<HostPort>> listening =
                () -> {
                    assertEquals("STOP METADATA server-3", steps.getLast());
                    return List.of(thirdPeer.address());
                };

        assertFails(
                "still listens at host-3:6000", () -> new ClusterShutdown(units()).stop(listening));
    }

    @Test
    void aPeerCountsEvenIfTheLeaderDoesNotKnowItsId() {
        cluster.reportPeers(List.of("m1@host-1:6000", "host-3:6000"));
        PeerState leader = peer(1, PeerState.Role.LEADER, 0);
        List<PeerState> probed = List.of(leader, peer(2, PeerState.Role.SILENT, 0), thirdPeer);

        assertEquals(
                List.of(leader, thirdPeer), ServerMaintenance.memberStates(_ -> probed, cluster));
    }
}
