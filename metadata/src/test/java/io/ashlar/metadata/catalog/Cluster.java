package io.ashlar.metadata.catalog;

import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** Builds commands for a small test cluster, with ids derived from small numbers. */
public final class Cluster {

    public static final ClusterId ID = new ClusterId(new UUID(7, 7));
    public static final long GIB = 1L << 30;

    /** The report of a server that runs this version. */
    public static final ServerReport ABLE = ServerReport.NONE.withAbilities(ServerReport.ABILITIES);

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
        return new Command.CreateVolume(
                new UUID(0xC, name.hashCode()), name, size, 0, new VolumePolicy(mirrors, 1));
    }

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
        assertTrue(refusal.message().contains(reason), refusal::message);
    }

    /** Returns the state of a leader without peers that has these reports. */
    public static GroupState leader(Map<ServerId, ServerReport> reports, long nowMillis) {
        Observed observed = new Observed(reports, Set.of(), Map.of(), Map.of(), nowMillis);
        return new GroupState(List.of(), "", 0, Duration.ZERO, observed);
    }

    public static Command.PlanSnapshots planSnapshot(UUID id, String volume, String name, long at) {
        return new Command.PlanSnapshots(id, List.of(new Command.WantedSnapshot(volume, name)), at);
    }

    public static Command.ChangeMembers changeMembers(Command.MemberChange... changes) {
        return new Command.ChangeMembers(List.of(changes));
    }
}
