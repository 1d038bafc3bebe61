package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.NEW_LEADER;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.assertFails;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.eventOf;
import static io.ashlar.metadata.catalog.Cluster.exportRows;
import static io.ashlar.metadata.catalog.Cluster.holder;
import static io.ashlar.metadata.catalog.Cluster.importRows;
import static io.ashlar.metadata.catalog.Cluster.server;
import static io.ashlar.metadata.catalog.Cluster.view;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.NodeNqn;
import io.ashlar.common.id.Nqn;
import io.ashlar.common.id.PublicationNqn;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.SubsystemNqn;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.apply.Applier;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.codec.RowMessages;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.NvmePaths;
import io.ashlar.metadata.model.NvmePort;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.PublishedSubsystem;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.proto.Rows;
import io.ashlar.metadata.store.Applied;
import io.ashlar.metadata.store.Store;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** NVMe ports, publications to hosts, and block sizes. */
class NvmeTest extends CatalogFixture {

    private static final String HOST = "nqn.2014-08.org.nvmexpress:uuid:1";
    private static final String OTHER = HOST + "1";

    private VolumeId db;

    @BeforeEach
    void begin() {
        startServers(5);
        db = addVolume("db", GIB, 3).volume().id();
    }

    private static Command advertise(int n, int port) {
        return new Command.AdvertiseNvme(
                holder(n, 1), Optional.of(new HostPort("10.0.0." + n, port)));
    }

    private void allListen() {
        IntStream.rangeClosed(1, 5).forEach(n -> accepted(advertise(n, 4420)));
    }

    private int slot(int n) {
        return serverRow(n).nvme().orElseThrow().slot();
    }

    private static Command publish(String name, String node) {
        return new Command.PublishVolume(name, node, false, true);
    }

    private List<PublishedSubsystem> subsystems(String host) {
        return ((Answer.Published) catalog.ask(new Query.ListPublished(host))).subsystems();
    }

    private List<SubsystemNqn> names(String host) {
        return subsystems(host).stream().map(one -> one.nqn().base()).toList();
    }

    private SubsystemNqn nqn(Optional<SnapshotId> snapshot) {
        return new SubsystemNqn(Cluster.ID, db, snapshot);
    }

    /** Returns the numbers of the servers that are listed for the host's first subsystem. */
    private List<Integer> paths() {
        return subsystems(HOST).getFirst().ports().stream().map(port -> port.slot() + 1).toList();
    }

    private SnapshotId snapshot(String name) {
        SnapshotRow planned = plannedSnapshot(name, "s");
        accepted(acquireLease(planned.volume(), 1));
        takeAt(planned, 5);
        return planned.id();
    }

    private static Command cloneOf(String volume, long size) {
        return new Command.CloneSnapshot(
                UUID.randomUUID(), volume, "s", "clone", size, new VolumePolicy(1, 1));
    }

    @Test
    void aSlotSurvivesARestartAndANewAddress() {
        allListen();
        accepted(advertise(2, 4421));
        accepted(Cluster.register(2, 2));

        assertEquals(
                Optional.of(new NvmePort(new HostPort("10.0.0.2", 4421), 1)), serverRow(2).nvme());
        refused(ErrorCode.CONFLICT, "another process", advertise(2, 4422));
    }

    @Test
    void aSlotIsReusedOnlyAfterAllOthers() {
        accepted(advertise(1, 4420));
        for (int expected = 1; expected < NvmePort.SLOTS; expected++) {
            accepted(advertise(2, 4420));
            assertEquals(expected, slot(2));
            accepted(new Command.AdvertiseNvme(holder(2, 1), Optional.empty()));
        }
        accepted(advertise(2, 4420));
        assertEquals(1, slot(2), "slot 0 is still taken");
    }

    @Test
    void serversThatAdvertiseAtOnceGetDifferentSlots() {
        Tables tables = imported();
        List<Plan> plans =
                Stream.of(1, 2)
                        .map(n -> Planner.plan(tables, LeaderView.NOTHING, advertise(n, 4420)))
                        .toList();

        plans.forEach(plan -> Applier.apply(tables, eventOf(plan)));

        assertEquals(
                List.of(0, 1),
                tables.servers().rows().stream()
                        .flatMap(row -> row.nvme().stream())
                        .map(NvmePort::slot)
                        .toList());
    }

    @Test
    void refusesAnAddressWithoutAFreeSlotOrThatHostsCannotReach() {
        refused(ErrorCode.INVALID, "--advertise-nvme", advertise(1, 0));
        for (int n = 2; n <= NvmePort.SLOTS + 1; n++) {
            accepted(Cluster.register(n, 1));
            accepted(advertise(n, 4420));
        }
        refused(ErrorCode.INVALID, "maximum", advertise(1, 4420));
    }

    @Test
    void aHostNeedsAListener() {
        refused(ErrorCode.CONFLICT, "no server listens", publish("db", HOST));
        accepted(advertise(1, 4420));
        accepted(publish("db", "an NBD client"));
        accepted(publish("db", HOST));
    }

    @Test
    void refusesAMalformedNqn() {
        allListen();
        for (String nqn :
                List.of(
                        "nqn.",
                        "nqn.a b",
                        "nqn.a\0",
                        "nqn.\n",
                        "nqn.ä",
                        "nqn." + "a".repeat(220))) {
            refused(ErrorCode.INVALID, "NQN", publish("db", nqn));
        }
        accepted(publish("db", "nqn." + "a".repeat(219)));
    }

    @Test
    void listsWhatIsPublishedToEachHost() {
        allListen();
        SnapshotId snapshot = snapshot("db");
        accepted(publish("db", HOST));
        accepted(publish("db", OTHER));
        accepted(publish("db@s", HOST));
        assertEquals(List.of(nqn(Optional.empty()), nqn(Optional.of(snapshot))), names(HOST));
        assertEquals(List.of(nqn(Optional.empty())), names(OTHER));

        accepted(new Command.UnpublishVolume("db", OTHER, 0));
        assertEquals(List.of(), names(OTHER));

        accepted(cloneOf("db", 0)); // keeps the rows of what is deleted
        accepted(new Command.DeleteVolume("db", true, false, true));
        assertEquals(List.of(nqn(Optional.of(snapshot))), names(HOST));
        accepted(new Command.DeleteSnapshot("db", "s"));
        assertEquals(List.of(), names(HOST));
    }

    private List<String> published(String host) {
        return ((Answer.Published) catalog.ask(new Query.ListPublished(host)))
                .subsystems().stream().map(one -> one.nqn().toString()).toList();
    }

    private void endAPublication() {
        accepted(publish("db", HOST));
        accepted(new Command.UnpublishVolume("db", HOST, 0));
    }

    @Test
    void onlyAWriterThatMayFollowAnEndedPublicationGetsANumberedSubsystem() {
        allListen();
        String plain = nqn(Optional.empty()).toString();
        String node = NodeNqn.nodeId("worker").orElseThrow();
        accepted(publish("db", OTHER));
        endAPublication();

        accepted(publish("db", HOST));
        VolumeView repeated = view(accepted(publish("db", HOST)));
        accepted(publish("db", node));
        accepted(new Command.PublishVolume("db", "nqn.reader", true, true));

        assertEquals(List.of(plain + ":p4"), published(HOST));
        assertEquals(HOST, repeated.volume().publications().rows().getLast().node());
        for (String host : List.of(OTHER, node, "nqn.reader")) {
            assertEquals(List.of(plain), published(host));
        }
    }

    @Test
    void aRewriteIsNoEndedPublicationOfAHost() {
        allListen();
        String plain = nqn(Optional.empty()).toString();
        for (String expected : List.of(plain, plain + ":p7")) {
            RewriteAttempt rewrite = new RewriteAttempt(tables, db);
            accepted(rewrite.start(RewriteAttempt.BACKUP, false));
            accepted(rewrite.end(RewriteRow.End.UNDONE));
            accepted(publish("db", HOST));
            assertEquals(List.of(expected), published(HOST));
            accepted(new Command.UnpublishVolume("db", HOST, 0));
        }
    }

    @Test
    void aPublicationOfAnEarlierReleaseKeepsItsNqn() {
        allListen();
        Publications again =
                Publications.NONE.with(HOST, false, true).empty().with(HOST, false, true);
        List<TableRow> rows = exportRows(tables);
        rows.replaceAll(row ->
                row instanceof TableRow.Volume(VolumeRow volume)
                        ? new TableRow.Volume(volume.withPublications(again))
                        : row);

        Answer answer = Reader.answer(importRows(rows), NEW_LEADER, new Query.ListPublished(HOST));

        assertEquals(
                PublicationNqn.of(nqn(Optional.empty())),
                ((Answer.Published) answer).subsystems().getFirst().nqn());
    }

    @Test
    void anEarlierReleaseNeverServesANumberedSubsystemUnderItsPlainNqn() {
        allListen();
        endAPublication();

        VolumeRow row = volumeAfter(publish("db", HOST));

        assertFalse(Nqn.isValid(storedNode(row)));
        assertEquals(
                row,
                RowMessages.fromBytes(
                        "test", VolumeRow.class, RowMessages.toBytes(VolumeRow.class, row)));
        assertEquals(9, new Event.VolumePublished(db, row.publications()).level());
    }

    private static Command requireAuthentication(String name, String host, boolean required) {
        return new Command.PublishVolume(name, host, false, true, Optional.of(required), false);
    }

    private List<Boolean> requirements(TablesView tables) {
        return ((Answer.Published) Reader.answer(tables, NEW_LEADER, new Query.ListPublished(HOST)))
                .subsystems().stream().map(PublishedSubsystem::requiresAuthentication).toList();
    }

    @Test
    void aPublicationKeepsItsNqnWhenItsRequirementChanges() {
        allListen();
        for (int n = 1; n <= 5; n++) {
            catalog.ask(new Query.ReportPaths(server(n), 1, 0, List.of(), List.of(), true));
        }
        for (String suffix : List.of("", ":p5")) {
            List<String> nqn = List.of(nqn(Optional.empty()) + suffix);
            Publications before = volumeAfter(publish("db", HOST)).publications();

            Publications on = volumeAfter(requireAuthentication("db", HOST, true)).publications();
            assertEquals(nqn, published(HOST));
            assertNotEquals(
                    before.rows().getFirst().number(),
                    on.rows().getFirst().number(),
                    "the coordinator must fence the earlier attachments");
            for (Command repeated :
                    List.of(publish("db", HOST), requireAuthentication("db", HOST, true))) {
                assertEquals(on, volumeAfter(repeated).publications());
            }
            assertEquals(List.of(true), requirements(tables));

            Publications off = volumeAfter(requireAuthentication("db", HOST, false)).publications();
            assertEquals(nqn, published(HOST));
            assertEquals(on.rows().getFirst().number(), off.rows().getFirst().number());
            assertEquals(List.of(false), requirements(tables));
            accepted(new Command.UnpublishVolume("db", HOST, 0));
        }
    }

    @Test
    void anEarlierReleaseNeverServesAPublicationThatRequiresAuthentication() {
        allListen();
        SnapshotId snapshot = snapshot("db");

        accepted(requireAuthentication("db@s", HOST, true));
        VolumeView view = view(accepted(requireAuthentication("db", HOST, true)));

        Publications ofVolume = view.volume().publications();
        Publications ofSnapshot = view.snapshots().getFirst().publications();
        assertEquals(
                "nqn.2014-08.org.nvmexpress:uuid:1 (authenticated)", storedNode(view.volume()));
        assertEquals(11, new Event.VolumePublished(db, ofVolume).level());
        assertEquals(11, new Event.SnapshotPublished(db, snapshot, ofSnapshot).level());
        assertEquals(List.of(true, true), requirements(imported()));
    }

    @Test
    void onlyAHostThatCanAuthenticateIsRequiredTo() {
        allListen();
        for (String node : List.of("nbd-client", NodeNqn.nodeId("worker").orElseThrow())) {
            refused(
                    ErrorCode.INVALID,
                    "cannot authenticate",
                    requireAuthentication("db", node, true));
        }
        refused(ErrorCode.INVALID, "no spaces", publish("db", HOST + " (authenticated)"));
    }

    @Test
    void aSnapshotIsPublishedReadOnlyAndOnlyToHosts() {
        allListen();
        snapshot("db");
        refused(ErrorCode.INVALID, "only to NVMe hosts", publish("db@s", "node"));
        Command exclusive = new Command.PublishVolume("db@s", HOST, false, false);
        accepted(exclusive);

        VolumeView view = view(accepted(exclusive));

        assertEquals(
                Publications.NONE.with(HOST, true, true),
                view.snapshots().getFirst().publications());
        assertEquals(Publications.NONE, view.volume().publications());
        assertFalse(view.volume().outgrown(), "the volume's clients are not affected");
        accepted(new Command.UnpublishVolume("db@s", "", 0));
        assertEquals(List.of(), names(HOST));
    }

    @Test
    void aPlannedSnapshotCannotBePublished() {
        allListen();
        plannedSnapshot("db", "s");
        refused(ErrorCode.CONFLICT, "not taken yet", publish("db@s", HOST));
    }

    @Test
    void theListReadsNoOtherVolume() {
        allListen();
        accepted(publish("db", HOST));
        CountedTables counted = new CountedTables(tables);
        Query query = new Query.ListPublished(HOST);
        Reader.answer(counted.view(), NEW_LEADER, query);
        long alone = counted.rows();
        for (int i = 0; i < 20; i++) {
            accepted(createVolume("v" + i, GIB, 1));
            accepted(publish("v" + i, OTHER));
        }

        Reader.answer(counted.view(), NEW_LEADER, query);

        assertEquals(alone, counted.rows());
    }

    @Test
    void thePathsAreTheServersWithMirrorsEvenIfOneIsDown() {
        allListen();
        VolumeView view = view(accepted(publish("db", HOST)));
        List<Integer> before = paths();
        assertEquals(
                view.servers().keySet(),
                before.stream().map(Cluster::server).collect(Collectors.toSet()));
        assertEquals(
                subsystems(HOST).getFirst().ports(), NvmePaths.of(view, tables.servers().rows()));

        accepted(acquireLease(db, before.getLast()));
        assertEquals(before, paths());

        expire(before.getFirst());
        assertEquals(Set.copyOf(before), Set.copyOf(paths()));
        assertEquals(before.getFirst(), paths().getLast());
    }

    @Test
    void serversWithoutMirrorsCompleteThePathsAndOneOfThemIsAlive() {
        allListen();
        accepted(createVolume("single", GIB, 1));
        VolumeView view = view(accepted(publish("single", HOST)));
        List<Integer> before = paths();
        assertEquals(3, Set.copyOf(before).size());
        assertEquals(view.servers().keySet(), Set.of(server(before.getFirst())));

        before.forEach(this::expire);

        assertFalse(before.contains(paths().getFirst()));
    }

    @Test
    void aPublishedVolumeMustBeUnpublishedEvenIfItsHostKeepsTheLease() {
        allListen();
        accepted(publish("db", HOST));
        accepted(acquireLease(db, 1));
        refused(ErrorCode.IN_USE, "volume unpublish", new Command.DeleteVolume("db", false));
    }

    private static Command create(String name, long size, int blockBytes) {
        return new Command.CreateVolume(
                UUID.randomUUID(),
                name,
                size,
                0,
                new VolumePolicy(3, 1),
                blockBytes,
                Map.of(),
                Map.of());
    }

    @Test
    void theBlockSizeIsInheritedAndDividesEverySize() {
        refused(ErrorCode.INVALID, "512 or 4096", create("v", GIB, 1024));
        refused(ErrorCode.INVALID, "multiple of 4096", create("v", GIB + 512, 4096));
        VolumeId id = volumeAfter(create("v", GIB, 4096)).id();
        snapshot("v");

        refused(ErrorCode.INVALID, "multiple of 4096", new Command.GrowVolume(id, GIB + 512));
        refused(ErrorCode.INVALID, "multiple of 4096", cloneOf("v", GIB + 512));
        assertEquals(4096, volumeAfter(new Command.GrowVolume(id, 2 * GIB)).blockBytes());
        assertEquals(4096, volumeAfter(cloneOf("v", 0)).blockBytes());
    }

    @Test
    void importedTablesListTheSame(@TempDir Path directory) {
        allListen();
        snapshot("db");
        accepted(publish("db", HOST));
        accepted(publish("db", OTHER));
        accepted(publish("db@s", HOST));
        Query query = new Query.ListPublished(HOST);

        try (Store store = Store.open(directory)) {
            store.apply(new Applied(1, 1), empty -> importRows(empty, exportRows(tables)));
            Answer stored = store.read(tables -> Reader.answer(tables, NEW_LEADER, query));
            assertEquals(catalog.ask(query), stored);
        }
    }

    @Test
    void anImportRefusesTwoServersWithOneSlot() {
        Optional<NvmePort> port = Optional.of(new NvmePort(new HostPort("h", 4420), 7));
        List<TableRow> rows = exportRows(tables);
        rows.replaceAll(row ->
                row instanceof TableRow.Server(ServerRow server)
                        ? new TableRow.Server(server.withNvme(port))
                        : row);
        assertFails(ErrorCode.INVALID, () -> importRows(rows));
    }

    private static String storedNode(VolumeRow row) {
        byte[] stored = RowMessages.toBytes(VolumeRow.class, row);
        return assertDoesNotThrow(() -> Rows.VolumeRow.parseFrom(stored))
                .getPublications()
                .getRows(0)
                .getNode();
    }
}
