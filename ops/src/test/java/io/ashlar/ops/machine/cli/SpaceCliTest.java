package io.ashlar.ops.machine.cli;

import static io.ashlar.ops.testing.MemoryCluster.device;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.query.LargestUsers;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.MirrorSpace;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.StorageQuota;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.testing.MemoryCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Tests {@code df}, the space in other commands, and their advice, against an in-memory metadata
 * group.
 */
class SpaceCliTest extends CommandRunner {

    private static final long MIB = 1 << 20;
    private static final Holder SERVER = new Holder(new ServerId("s1"), 1);
    private static final DeviceId OLD = new DeviceId(new UUID(4, 1));
    private static final DeviceId NEW = new DeviceId(new UUID(4, 2));

    private final MemoryCluster catalog = new MemoryCluster(() -> 0);
    private final ServerReport report =
            new ServerReport(
                            "",
                            List.of(),
                            List.of(
                                    new ServerReport.DeviceSpace(OLD, 16 * MIB, 1008 * MIB),
                                    new ServerReport.DeviceSpace(NEW, 0, 1024 * MIB)))
                    .withLevel(ServerReport.LEVEL);

    /** The coordinator flattens at once. */
    private void flatten(VolumeId id) {
        asCoordinator(
                catalog.tables().volumes().get(id).orElseThrow().name(),
                row -> new Command.OriginCopied(id, row.lease().epoch()));
    }

    @BeforeEach
    void anImageWithTwoClones() {
        connectTo(catalog);
        catalog.on(Command.FlattenVolume.class).after((command, _) -> flatten(command.volume()));
        catalog.register(1, "s1", "zone", device(1, "/old", 1L << 30), device(2, "/new", 1L << 30));
        catalog.heartbeat(1, report);
        succeeds("device set-class s1 /old old");
        succeeds("device set-class s1 /new new");
        succeeds("volume create golden --size 16MiB --mirrors 1 --device-class old");
        snapshot("golden");
        succeeds("snapshot clone golden@v1 vm1 --device-class new");
        succeeds("snapshot clone golden@v1 vm2 --device-class new");
    }

    private VolumeRow row(String name) {
        return catalog.volume(name).volume();
    }

    private void asCoordinator(String name, Function<VolumeRow, Command> command) {
        catalog.submit(new Command.AcquireLease(row(name).id(), SERVER, false));
        assertFalse(catalog.submit(command.apply(row(name))) instanceof Answer.Rejected);
        catalog.submit(new Command.ReleaseLease(row(name).id(), SERVER, row(name).lease().epoch()));
    }

    private void snapshot(String name) {
        catalog.takeSnapshot(name, "v1");
        catalog.release(row(name).id());
    }

    /**
     * The image has 8 MiB, of which it has replaced 2 MiB since its snapshot. The clones are empty.
     */
    private void reportSizes() {
        VolumeView golden = catalog.volume("golden");
        MirrorSpace space =
                new MirrorSpace(
                        golden.extents().getFirst().mirrors().getFirst(),
                        true,
                        List.of(golden.snapshots().getFirst().id()),
                        List.of(
                                new MirrorSpace.Span(0, 0, 2 * MIB),
                                new MirrorSpace.Span(0, 1, 6 * MIB),
                                new MirrorSpace.Span(1, 1, 2 * MIB)));
        catalog.ask(
                new Query.ReportSizes(
                        SERVER.server(), SERVER.nonce(), 0, List.of(space), List.of(OLD, NEW)));
    }

    @Override
    public int run(String line) {
        int code = super.run(line);
        out = out.replaceAll(" +", " ");
        return code;
    }

    @Override
    public JsonNode json(String line) throws IOException {
        return super.json("-o json " + line);
    }

    private void follow(String message) {
        List<String> commands = advisedCommands(message);
        assertFalse(commands.isEmpty(), message);
        commands.forEach(this::succeeds);
    }

    @Test
    void spaceIsUnknownUntilItIsReported() throws IOException {
        assertContains(succeeds("df"), "golden 16MiB 1 unknown unknown unknown unknown -");
        assertContains(out, "* 3 (1 unknown) 1 - unknown 48MiB unknown - unknown");
        assertTrue(json("snapshot list").at("/snapshots/0/freesBytes").isNull());
        reportSizes();
        assertContains(succeeds("df"), "old 1 1GiB 16MiB 16MiB 1008MiB");
        assertContains(out, "* 3 1 - 10MiB 48MiB 56MiB - 8MiB");
        assertContains(
                out, "golden 16MiB 1 8MiB 10MiB 2MiB 2MiB -\nvm1 16MiB 1 0B 0B 0B 0B golden@v1");
        assertContains(succeeds("snapshot list golden"), "taken - 8MiB 0B");
        JsonNode shown = json("volume show golden");
        assertEquals("golden", shown.path("name").asString());
        assertEquals(10 * MIB, shown.at("/space/volume/usedBytes").asLong());
    }

    @Test
    void dfSelectsAndPages() throws IOException {
        reportSizes();
        JsonNode first = json("df --limit 2");
        JsonNode second = json("df --limit 2 --after " + first.path("next").asString());
        assertEquals(List.of("golden", "vm1"), first.path("volumes").findValuesAsString("name"));
        assertEquals(List.of("vm2"), second.path("volumes").findValuesAsString("name"));
        assertTrue(second.path("next").isNull());
        assertEquals(
                List.of("golden"),
                json("df --device-class OLD").path("volumes").findValuesAsString("name"));
        assertEquals(
                List.of("vm1", "vm2"),
                json("df --prefix vm").path("volumes").findValuesAsString("name"));
        fails("no device has the class 'odl'; the classes are new, old", "df --device-class odl");
        fails("no volume's name begins with 'mv'", "df --prefix mv");
        fails("is not the cursor of a page", "df --after vm1");
        fails("a page has 0 to 1000 volumes", "df --limit -1");
    }

    @Test
    void theCommandsForADeletedParentFreeItsSpace() {
        reportSizes();
        succeeds("volume delete golden --snapshots --purge");
        snapshot("vm2");
        assertContains(succeeds("df"), "golden~1 (deleted) 16MiB 1 0B 8MiB 8MiB 0B -");
        Answer.Servers servers = catalog.servers();
        LeaderView leader = LeaderView.of(servers.reports(), Set.of(), Map.of(), 0);
        String advice = LargestUsers.describe(catalog.tables(), leader, OLD);
        assertContains(advice, "frees 8MiB");
        follow(advice);
        assertEquals(List.of(), catalog.tables().volumes().rows());
    }

    @Test
    void theAdviceOfARefusedDrainReleasesADeletedParent() {
        snapshot("vm2");
        succeeds("volume delete golden --snapshots");
        fails("which volume 'golden~1' requires", "device drain s1 /old");
        follow(err);
        succeeds("device drain s1 /old");
    }

    @Test
    void theAdviceOfARefusedDrainChangesALiveVolume() {
        fails("which volume 'golden' requires", "device drain s1 /old");
        follow(err);
        succeeds("device drain s1 /old");
    }

    private StorageQuota limits(String options) {
        succeeds("token create t --role volumes --prefix vm " + options);
        StorageQuota limits = catalog.tables().tokens().rows().getFirst().limits();
        catalog.submit(new Command.RevokeToken("t"));
        return limits;
    }

    @Test
    void aQuotaOfBytesAlsoLimitsSnapshotsByDefault() {
        assertEquals(new StorageQuota(0, 0, 64 * MIB), limits("--quota-bytes 32MiB"));
        assertEquals(StorageQuota.NONE, limits("--quota-bytes 32MiB --quota-snapshot-bytes 0"));
        assertEquals(StorageQuota.NONE, limits("--quota-volumes 2"));
        assertEquals(
                new StorageQuota(99 * MIB, 5, 0),
                limits("--quota-bytes 32MiB --quota-stored 99MiB --quota-snapshots 5"));
        fails(
                "--quota-stored 1MiB is below the 32MiB",
                "token create t --role volumes --prefix vm --quota-stored 1MiB");
    }

    @Test
    void dfShowsWhatDeletedVolumesHold() {
        reportSizes();
        succeeds("settings --undelete-period 1d");
        succeeds("volume delete golden --snapshots");
        succeeds("df", "golden~1 (deleted)");
        assertTrue(out.contains("deleted volumes hold 10MiB"), out);
        succeeds("volume purge golden");
        succeeds("df");
        assertFalse(out.contains("deleted volumes hold"), out);
    }
}
