package io.ashlar.metadata.catalog;

import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Period;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.MaintenanceWindow;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.Tally;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.table.MemoryTables;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.function.Executable;

/** Builds the commands and state of a small test cluster, with ids derived from small numbers. */
public final class Cluster {

    public static final ClusterId ID = new ClusterId(new UUID(7, 7));
    public static final long GIB = 1L << 30;

    /** The report of a server that runs this version. */
    public static final ServerReport ABLE = ServerReport.NONE.withLevel(ServerReport.LEVEL);

    /** A leader without peers that has no reports yet. */
    public static final GroupState NEW_LEADER = leader(Map.of(), 0);

    private Cluster() {}

    public static ServerId server(int n) {
        return new ServerId("server-" + n);
    }

    public static DeviceId device(int n) {
        return new DeviceId(new UUID(0xD, n));
    }

    public static Holder holder(int n, long nonce) {
        return new Holder(server(n), nonce);
    }

    /** Server n in its own zone, with device n of 100 GiB. */
    public static Command.RegisterServer register(int n, long nonce) {
        return register(n, nonce, "zone-" + n, 100 * GIB);
    }

    public static Command.RegisterServer register(int n, long nonce, String zone, long capacity) {
        return new Command.RegisterServer(
                server(n),
                new UUID(0x5, n),
                nonce,
                zone,
                new HostPort("127.0.0.1", 7200 + n),
                new HostPort("127.0.0.1", 10800 + n),
                List.of(new Command.OfferedDevice(device(n), "/disk/" + n, capacity)));
    }

    public static Command.CreateVolume createVolume(String name, long size, int mirrors) {
        return createVolume(name, size, new VolumePolicy(mirrors, 1));
    }

    public static Command.CreateVolume createVolume(String name, long size, VolumePolicy policy) {
        return createVolume(name, size, 0, policy);
    }

    /** The request id follows from the name, so a second command for a name is a repetition. */
    public static Command.CreateVolume createVolume(
            String name, long size, long extentBytes, VolumePolicy policy) {
        return new Command.CreateVolume(
                new UUID(0xC, name.hashCode()), name, size, extentBytes, policy);
    }

    /** Returns a new request each time. */
    public static Command.CreateVolume newVolume(String name, long size, VolumePolicy policy) {
        return new Command.CreateVolume(UUID.randomUUID(), name, size, 0, policy);
    }

    /** Makes deletions final, and lets a full device cost snapshots. */
    public static final Command DELETE_FOR_SPACE =
            new Command.ConfigureDeletion(DeletionSettings.of(Optional.empty(), true));

    /** Makes deletions final. */
    public static final Command NO_UNDELETE =
            new Command.ConfigureDeletion(DeletionSettings.of(Optional.empty(), false));

    /** A catalog with servers 1 to n, each registered with nonce 1. */
    public static Catalog catalog(int servers) {
        Catalog catalog = new Catalog(ID);
        for (int n = 1; n <= servers; n++) {
            catalog.submit(register(n, 1));
        }
        return catalog;
    }

    /** Returns a report of this version for every server. */
    public static Map<ServerId, ServerReport> able(TablesView tables) {
        return tables.servers().rows().stream().collect(toMap(ServerRow::id, _ -> ABLE));
    }

    /** Returns snapshot points with the same sequence number in all extents. */
    public static List<ExtentCut> cuts(VolumeRow volume, long epoch, long seq) {
        return volume.extents().stream().map(id -> new ExtentCut(id, epoch, seq)).toList();
    }

    public static VolumeView view(Answer answer) {
        return ((Answer.Volume) answer).view();
    }

    /** Returns the same registration with other devices. */
    public static Command.RegisterServer offering(
            Command.RegisterServer r, List<Command.OfferedDevice> devices) {
        return new Command.RegisterServer(
                r.server(),
                r.identity(),
                r.nonce(),
                r.zone(),
                r.peerAddress(),
                r.nbdAddress(),
                devices);
    }

    /** Returns the code of an answer that must be a refusal. */
    public static ErrorCode refusal(Answer answer) {
        return assertInstanceOf(Answer.Rejected.class, answer).code();
    }

    public static void assertRefused(ErrorCode code, String reason, Answer answer) {
        Answer.Rejected refusal = assertInstanceOf(Answer.Rejected.class, answer);
        assertEquals(code, refusal.code(), refusal::message);
        assertContains(refusal.message(), reason);
    }

    /** Returns the message of the exception that a call must throw. */
    public static String assertFails(ErrorCode code, Executable call) {
        StorageException e = assertThrows(StorageException.class, call);
        assertEquals(code, e.code(), e.getMessage());
        return String.valueOf(e.getMessage());
    }

    public static void assertContains(String text, String... parts) {
        for (String part : parts) {
            assertTrue(text.contains(part), text);
        }
    }

    public static Event eventOf(Plan plan) {
        if (!(plan instanceof Plan.Proposed(Event event))) {
            throw new AssertionError(plan);
        }
        return event;
    }

    public static Answer answerOf(Plan plan) {
        return assertInstanceOf(Plan.Answered.class, plan, plan::toString).answer();
    }

    /** Returns the state of a leader without peers that has these reports. */
    public static GroupState leader(Map<ServerId, ServerReport> reports, long nowMillis) {
        return group(reports, Map.of(), nowMillis);
    }

    /** Returns the state of a leader whose peers have these feature levels. */
    public static GroupState group(
            Map<ServerId, ServerReport> reports, Map<String, Integer> levels) {
        return group(reports, levels, 0);
    }

    public static GroupState group(
            Map<ServerId, ServerReport> reports, Map<String, Integer> levels, long nowMillis) {
        List<String> peers = levels.keySet().stream().sorted().toList();
        LeaderView observed = LeaderView.of(reports, Set.of(), levels, nowMillis);
        return new GroupState(peers, "", 0, Duration.ZERO, observed);
    }

    public static LeaderView observed(Map<ServerId, ServerReport> reports) {
        return LeaderView.of(reports, Set.of(), Map.of(), 0);
    }

    /** Returns a report of this version with the space of device n, in bytes. */
    public static ServerReport spaceReport(int n, long used, long free) {
        ServerReport.DeviceSpace space = new ServerReport.DeviceSpace(device(n), used, free);
        return new ServerReport("", List.of(), List.of(space)).withLevel(ABLE.level());
    }

    public static ServerRow liveServer(int n, long nonce, String zone) {
        HostPort address = new HostPort("127.0.0.1", n);
        return new ServerRow(
                server(n),
                new UUID(5, n),
                zone,
                address,
                address,
                ServerState.ALIVE,
                nonce,
                false,
                Optional.empty(),
                Optional.empty());
    }

    public static Command.PlanSnapshots planSnapshot(String volume, String name) {
        return planSnapshot(UUID.randomUUID(), volume, name, 0);
    }

    public static Command.PlanSnapshots planSnapshot(UUID id, String volume, String name, long at) {
        return new Command.PlanSnapshots(
                id, List.of(new Command.WantedSnapshot(volume, name)), at, false);
    }

    public static Command.ChangeMembers changeMembers(Command.MemberChange... changes) {
        return new Command.ChangeMembers(List.of(changes));
    }

    public static Command.SnapshotTaken snapshotTaken(
            VolumeRow volume, SnapshotId id, long epoch, long seq) {
        return new Command.SnapshotTaken(volume.id(), id, epoch, cuts(volume, epoch, seq));
    }

    public static Command.CloneSnapshot cloneSnapshot(
            String volume, String snapshot, String name, int mirrors) {
        return new Command.CloneSnapshot(
                UUID.randomUUID(), volume, snapshot, name, 0, new VolumePolicy(mirrors, 1));
    }

    /** Returns a selector that keeps one scheduled snapshot. */
    public static Command snapshotSelector(Map<String, String> labels, Period every) {
        return new Command.SetSelector(
                labels, ScheduleSettings.ofSnapshots(new Recurrence(every, 0), 1));
    }

    /** Requests a lease for the first process of server n, without force. */
    public static Command.AcquireLease acquireLease(VolumeId volume, int n) {
        return new Command.AcquireLease(volume, holder(n, 1), false);
    }

    public static Command releaseLease(VolumeId volume, int n, long epoch) {
        return new Command.ReleaseLease(volume, holder(n, 1), epoch);
    }

    public static Command advertiseNvme(int n, String host) {
        return new Command.AdvertiseNvme(holder(n, 1), Optional.of(new HostPort(host, 4420)));
    }

    /** Requests an hour of maintenance for server n. */
    public static Command enterMaintenance(int n, MaintenanceWindow.Check check) {
        return new Command.EnterMaintenance(server(n), Duration.ofHours(1), check);
    }

    /** Returns an operator's request to move a mirror to device n. */
    public static Command moveMirror(MirrorId mirror, int n) {
        return new Command.MoveMirrors(
                List.of(mirror), List.of(device(n)), MirrorMove.Reason.OPERATOR);
    }

    public static List<TableRow> exportRows(TablesView tables) {
        List<TableRow> rows = new ArrayList<>();
        TableCopy.read(tables, rows::add);
        return rows;
    }

    public static MemoryTables importRows(List<TableRow> rows) {
        return importRows(new MemoryTables(), rows);
    }

    public static <T extends Tables> T importRows(T empty, List<TableRow> rows) {
        rows.forEach(row -> TableCopy.put(empty, row));
        TableCopy.complete(empty);
        return empty;
    }

    /** Makes the tables those of an upgrade from release 0.3.0 that is not finalized. */
    static void undoFinalization(Tables tables) {
        Tally now = tables.tally();
        tables.putTally(new Tally(now.volumes(), now.mirrorsGone(), ClusterVersion.V0_3_0.level()));
    }
}
