package io.ashlar.ops.tables;

import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.Lineage;
import io.ashlar.metadata.catalog.TableCopy;
import io.ashlar.metadata.model.DrillVolume;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.table.MemoryTables;
import io.ashlar.ops.tables.Rebuild.Missing;
import io.ashlar.ops.tables.ServerWords.CutWords;
import io.ashlar.ops.tables.ServerWords.DeviceWords;
import io.ashlar.ops.tables.ServerWords.MirrorWords;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests rebuilding the tables from device descriptions, and the questions for the operator. */
class RebuildTest {

    private static final UUID CLUSTER = new UUID(1, 1);
    private static final long MIB = 1 << 20;
    private static final Position LAST = new Position(3, 9);

    private final List<List<MirrorWords>> devices =
            List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());

    private static Rebuild.Answers answers(Set<Long> accepted, Set<Long> leftOut) {
        return new Rebuild.Answers(accepted, false, leftOut, Missing.NONE, false, "op", 5);
    }

    private static final Rebuild.Answers NONE = answers(Set.of(), Set.of());

    /** Adds a volume of two extents with a mirror on each device, with ids derived from its own. */
    private void volume(long id, String name, List<CutWords> cuts) {
        for (int index = 0; index < 2; index++) {
            long extent = 10 * id + index;
            List<Long> members = List.of(10 * extent, 10 * extent + 1, 10 * extent + 2);
            for (int on = 0; on < 3; on++) {
                devices.get(on)
                        .add(
                                new MirrorWords(
                                        members.get(on),
                                        id,
                                        name,
                                        48 * MIB,
                                        extent,
                                        index,
                                        (32 - 16 * index) * MIB,
                                        LAST,
                                        3,
                                        false,
                                        0,
                                        7,
                                        members,
                                        List.of(new Position(3, 1)),
                                        cuts,
                                        "",
                                        List.of()));
            }
        }
    }

    private List<ServerWords> servers() {
        return servers(0);
    }

    /** The descriptions, with the last one made this many hours after the others. */
    private List<ServerWords> servers(int hours) {
        List<ServerWords> servers = new ArrayList<>();
        for (int n = 0; n < 3; n++) {
            DeviceWords device =
                    new DeviceWords(new UUID(2, n), CLUSTER, "/disk", 1L << 40, devices.get(n));
            servers.add(
                    new ServerWords(
                            1,
                            n / 2 * Duration.ofHours(hours).toMillis(),
                            "server-" + n,
                            new UUID(3, n),
                            CLUSTER,
                            List.of(device)));
        }
        return servers;
    }

    private static MemoryTables tables(Rebuild.Result result) {
        assertFalse(result.open(), result.questions().toString());
        MemoryTables tables = new MemoryTables();
        for (TableRow row : result.rows()) {
            TableCopy.put(tables, row);
        }
        TableCopy.complete(tables);
        return tables;
    }

    private static void refused(ErrorCode code, String names, List<ServerWords> servers) {
        assertFails(code, names, () -> Rebuild.of(servers, NONE));
    }

    @Test
    void recoversVolumesMirrorsAndSnapshots() {
        volume(5, "db", List.of(new CutWords(6, new Position(2, 4))));
        volume(4, "www", List.of());
        MemoryTables tables = tables(Rebuild.of(servers(), NONE));

        assertEquals(2, tables.names().rows().size());
        VolumeRow db = tables.volumes().get(tables.names().get("db").orElseThrow()).orElseThrow();
        assertEquals(48 * MIB, db.sizeBytes());
        assertEquals(32 * MIB, db.extentBytes());
        assertEquals(3, db.policy().mirrors());
        assertTrue(db.lease().epoch() > 3, db.toString());
        for (ExtentRow extent : tables.extents().rows()) {
            assertEquals(3, extent.inSync().size());
            assertTrue(extent.overrides().isEmpty());
        }
        assertEquals(12, tables.locations().rows().size());
        assertEquals("snapshot-6", tables.snapshots().rows().getFirst().name());
        assertTrue(tables.cluster().next().nextVolume() > 6);
    }

    /**
     * With no loss on record an incremental backup trusts its base's seq, and block status calls an
     * extent without a seq a hole. After an override both would skip data.
     */
    @Test
    void theBalancerIsOffBecausePlacementRulesAreLost() {
        volume(5, "db", List.of());
        assertFalse(tables(Rebuild.of(servers(), NONE)).cluster().balancerEnabled());
        assertTrue(tables(Rebuild.of(servers(), NONE)).cluster().rebuilt());
    }

    @Test
    void earlierLossesAreNotRuledOutAndNoClientHearsOfThem() {
        volume(5, "db", List.of());
        for (ExtentRow extent : tables(Rebuild.of(servers(), NONE)).extents().rows()) {
            assertEquals(1, extent.lossyActivations());
            assertFalse(extent.lossUntold());
        }
    }

    /**
     * If it were recovered as unencrypted, reads would return ciphertext and writes store
     * plaintext.
     */
    @Test
    void anEncryptedVolumeStaysEncrypted() {
        WrappedKey key =
                new WrappedKey(
                        new UUID(1, 2), new MasterId("2026", "0123456789abcdef"), "c2VhbGVk");
        volume(5, "db", List.of());
        // The first device was opened by a version without encryption.
        devices.subList(1, 3)
                .forEach(device ->
                        device.replaceAll(
                                m -> like(m, false, m.last(), m.snapshots(), key.toString())));
        MemoryTables tables = tables(Rebuild.of(servers(), NONE));
        assertEquals(Optional.of(key), tables.volumes().rows().getFirst().policy().key());
    }

    @Test
    void aMissingMemberIsAskedForAndRecorded() {
        volume(5, "db", List.of());
        devices.get(2).clear();
        Rebuild.Result asked = Rebuild.of(servers(), NONE);
        assertTrue(asked.open() && asked.rows().isEmpty());
        assertEquals("db", asked.questions().getFirst().name());

        MemoryTables tables = tables(Rebuild.of(servers(), answers(Set.of(5L), Set.of())));
        for (ExtentRow extent : tables.extents().rows()) {
            assertEquals(2, extent.inSync().size());
            assertEquals(1, extent.overrides().getFirst().abandoned().size());
            assertTrue(extent.overridden());
        }
    }

    @Test
    void aVolumeWithoutOneOfItsExtentsCanOnlyBeLeftOut() {
        volume(5, "db", List.of());
        volume(4, "www", List.of());
        devices.forEach(device -> device.removeIf(mirror -> mirror.extent() == 50));
        assertTrue(Rebuild.of(servers(), answers(Set.of(5L), Set.of())).open());
        MemoryTables tables = tables(Rebuild.of(servers(), answers(Set.of(), Set.of(5L))));
        assertEquals("www", tables.volumes().rows().getFirst().name());
        assertEquals(1, tables.volumes().rows().size());
    }

    /** No drill would delete it, and an incomplete one would need a decision. */
    @Test
    void theVolumeOfARestoreDrillIsLeftOut() {
        volume(4, "db", List.of());
        volume(5, DrillVolume.name(new UUID(0, 5)), List.of());
        volume(6, DrillVolume.name(new UUID(0, 6)), List.of());
        devices.forEach(device -> device.removeIf(mirror -> mirror.extent() == 60));
        MemoryTables tables = tables(Rebuild.of(servers(), NONE));
        assertEquals(List.of("db"), tables.volumes().rows().stream().map(VolumeRow::name).toList());
        assertEquals(List.of(), Agreement.of(tables, servers()).findings());
        assertEquals(7, tables.cluster().next().nextVolume());
        assertEquals(612 + 1, tables.cluster().next().nextMirror());
    }

    @Test
    void recoversAnOlderVolumeOfTheSameNameUnderANewName() {
        volume(5, "db", List.of());
        volume(4, "db", List.of());
        assertTrue(Rebuild.of(servers(), NONE).open());
        MemoryTables tables = tables(Rebuild.of(servers(), answers(Set.of(4L), Set.of())));
        assertEquals(4, tables.names().get("db.4").orElseThrow().value());
        assertEquals(5, tables.names().get("db").orElseThrow().value());
    }

    @Test
    void aPossibleCloneNeedsADecision() {
        volume(4, "www", List.of(new CutWords(5, new Position(2, 4))));
        volume(6, "db", List.of());
        Rebuild.Result result = Rebuild.of(servers(), NONE);
        assertEquals(6, result.questions().getFirst().volume());
        assertTrue(result.open());
    }

    /** Gives a volume's mirrors on one device a lineage. */
    private void label(int device, long volume, Lineage lineage) {
        devices.get(device)
                .replaceAll(m ->
                        m.volume() != volume
                                ? m
                                : new MirrorWords(
                                        m.id(),
                                        m.volume(),
                                        m.volumeName(),
                                        m.volumeBytes(),
                                        m.extent(),
                                        m.index(),
                                        m.extentBytes(),
                                        m.last(),
                                        m.accepted(),
                                        m.suspect(),
                                        m.stale(),
                                        m.setVersion(),
                                        m.inSync(),
                                        m.history(),
                                        m.snapshots(),
                                        m.key(),
                                        List.of(lineage)));
    }

    /** Volume 6 is a clone of snapshot 5 of volume 4, and has the snapshots 7 and 8. */
    private Optional<Origin> aClone(long originsSnapshot) {
        volume(4, "www", List.of(new CutWords(originsSnapshot, new Position(2, 4))));
        volume(
                6,
                "db",
                List.of(new CutWords(7, new Position(2, 4)), new CutWords(8, new Position(2, 6))));
        label(0, 4, Lineage.NONE);
        label(0, 6, new Lineage(4, 5, 1, Long.MAX_VALUE));
        return Optional.of(new Origin(new VolumeId(4), new SnapshotId(5), 1));
    }

    @Test
    void recoversACloneAndItsSnapshotsWithTheirOrigin() {
        Optional<Origin> origin = aClone(5);

        MemoryTables tables = tables(Rebuild.of(servers(), NONE));

        assertEquals(origin, tables.volumes().rows().getLast().origin());
        List<SnapshotRow> snapshots = tables.snapshots().rows();
        assertEquals(
                List.of(Optional.empty(), origin, origin),
                snapshots.stream().map(SnapshotRow::origin).toList());
        assertEquals(3, snapshots.getFirst().references());
    }

    @Test
    void ofACloneThatHasCopiedItsOriginOnlyEarlierSnapshotsInherit() {
        Optional<Origin> origin = aClone(5);
        label(1, 6, new Lineage(4, 5, 1, 7));

        MemoryTables tables = tables(Rebuild.of(servers(), NONE));

        assertEquals(Optional.empty(), tables.volumes().rows().getLast().origin());
        List<SnapshotRow> snapshots = tables.snapshots().rows();
        assertEquals(
                List.of(Optional.empty(), origin, Optional.empty()),
                snapshots.stream().map(SnapshotRow::origin).toList());
        assertEquals(1, snapshots.getFirst().references());
    }

    @Test
    void anExtentWhoseLastMirrorHasMissedTheCopyOfASourceIsAskedFor() {
        volume(6, "db", List.of());
        label(0, 6, Lineage.of(Optional.of(Origin.external(new VolumeId(6))), List.of()));
        label(1, 6, Lineage.NONE);
        label(2, 6, Lineage.NONE);
        assertFalse(Rebuild.of(servers(), NONE).open());

        devices.subList(1, 3).forEach(mirrors -> mirrors.removeIf(mirror -> mirror.index() == 1));

        String reasons = Rebuild.of(servers(), NONE).questions().getFirst().reasons().toString();
        assertTrue(reasons.contains("would read as zeros"), reasons);
    }

    @Test
    void aCloneWhoseOriginIsGoneIsAskedForEvenIfTheOperatorKnowsOfNoClones() {
        aClone(9);
        Rebuild.Answers noClones =
                new Rebuild.Answers(Set.of(), false, Set.of(), Missing.NONE, true, "op", 5);

        Rebuild.Result result = Rebuild.of(servers(), noClones);

        assertTrue(result.open());
        String reasons = result.questions().getFirst().reasons().toString();
        assertTrue(reasons.contains("snapshot 5 of volume 4"), reasons);
    }

    @Test
    void descriptionsAreReadWithAndWithoutLineage(@TempDir Path directory) {
        aClone(5);
        for (ServerWords words : servers()) {
            Survey.write(
                    directory.resolve(words.server()), words, new CompressedVolumes(List.of()));
            assertEquals(words, Survey.read(directory.resolve(words.server())));
        }
    }

    @Test
    void ifDevicesAreMissingAnyVolumeMayBeAClone() {
        volume(5, "db", List.of());
        Rebuild.Answers some =
                new Rebuild.Answers(Set.of(), false, Set.of(), Missing.SOME, false, "op", 5);
        String reasons = Rebuild.of(servers(), some).questions().getFirst().reasons().toString();
        assertTrue(reasons.contains("clone"), reasons);
    }

    @Test
    void anOldDescriptionMayLackLaterWrites() {
        volume(5, "db", List.of());
        assertFalse(Rebuild.of(servers(23), NONE).open());
        String reasons = Rebuild.of(servers(50), NONE).questions().getFirst().reasons().toString();
        assertTrue(reasons.contains("server 'server-0' was described 2 days"), reasons);
    }

    @Test
    void aSnapshotThatAnExtentOfThatTimeLacksWasNeverTaken() {
        volume(
                5,
                "db",
                List.of(new CutWords(7, new Position(3, 4)), new CutWords(6, new Position(2, 9))));
        // The second extent was created in epoch 3, after one snapshot and before the other.
        devices.forEach(device -> device.replaceAll(RebuildTest::withoutSnapshotsIfSecond));
        List<SnapshotRow> snapshots = tables(Rebuild.of(servers(), NONE)).snapshots().rows();
        assertEquals(List.of("snapshot-6"), snapshots.stream().map(SnapshotRow::name).toList());
        assertEquals(32 * MIB, snapshots.getFirst().sizeBytes());
    }

    private static MirrorWords withoutSnapshotsIfSecond(MirrorWords m) {
        return m.index() == 0 ? m : like(m, false, m.last(), List.of(), "");
    }

    private static MirrorWords like(
            MirrorWords m, boolean suspect, Position last, List<CutWords> cuts, String key) {
        return new MirrorWords(
                m.id(),
                m.volume(),
                m.volumeName(),
                m.volumeBytes(),
                m.extent(),
                m.index(),
                m.extentBytes(),
                last,
                m.accepted(),
                suspect,
                m.stale(),
                m.setVersion(),
                m.inSync(),
                m.history(),
                cuts,
                key,
                List.of());
    }

    @Test
    void clientsAreToldIfAMirrorMayHaveLostItsLastWrites() {
        volume(5, "db", List.of());
        devices.getFirst().replaceAll(m -> like(m, true, new Position(3, 4), m.snapshots(), ""));
        for (ExtentRow extent : tables(Rebuild.of(servers(), NONE)).extents().rows()) {
            assertEquals(2, extent.inSync().size());
            assertTrue(extent.lossUntold());
        }
    }

    @Test
    void needsADecisionAboutMissingDevices() {
        volume(5, "db", List.of());
        Rebuild.Answers unsure =
                new Rebuild.Answers(Set.of(), false, Set.of(), Missing.UNKNOWN, false, "op", 5);
        assertTrue(Rebuild.of(servers(), unsure).open());
        Rebuild.Answers all =
                new Rebuild.Answers(Set.of(), true, Set.of(), Missing.UNKNOWN, false, "op", 5);
        tables(Rebuild.of(servers(), all))
                .extents()
                .rows()
                .forEach(extent -> assertTrue(extent.overridden()));
    }

    @Test
    void ifDevicesAreLostEachVolumeIsDecidedAlone() {
        volume(5, "db", List.of());
        volume(4, "www", List.of());
        Rebuild.Answers one =
                new Rebuild.Answers(Set.of(5L), false, Set.of(), Missing.SOME, false, "op", 5);
        Rebuild.Result result = Rebuild.of(servers(), one);
        assertEquals(
                List.of(false, true),
                result.questions().stream().map(Rebuild.Question::answered).toList());
        Rebuild.Answers both =
                new Rebuild.Answers(Set.of(5L), false, Set.of(4L), Missing.SOME, false, "op", 5);
        MemoryTables tables = tables(Rebuild.of(servers(), both));
        assertEquals(1, tables.volumes().rows().size());
        tables.extents().rows().forEach(extent -> assertTrue(extent.overridden()));
    }

    @Test
    void anAnswerToNoQuestionIsRefused() {
        volume(5, "db", List.of());
        for (long volume : List.of(5L, 7L)) {
            Rebuild.Answers answer = answers(Set.of(), Set.of(volume));
            assertThrows(StorageException.class, () -> Rebuild.of(servers(), answer));
        }
    }

    @Test
    void rejectsForeignAndDuplicateDescriptions() {
        volume(5, "db", List.of());
        List<ServerWords> servers = new ArrayList<>(servers());
        DeviceWords own = servers.getFirst().devices().getFirst();
        DeviceWords foreign =
                new DeviceWords(new UUID(9, 9), new UUID(8, 8), "/other", 1L << 40, List.of());
        DeviceWords copy =
                new DeviceWords(new UUID(9, 9), CLUSTER, "/copy", 1L << 40, own.mirrors());

        refused(ErrorCode.WRONG_CLUSTER, "/other", with(servers, foreign));
        refused(ErrorCode.INVALID, "mirror 500 of volume 'db'", with(servers, copy));
        refused(ErrorCode.INVALID, "the same device", with(servers, own));
        servers.add(servers.getFirst());
        refused(ErrorCode.INVALID, "server 'server-0' is described twice", servers);
        refused(ErrorCode.INVALID, "no server", List.of());
    }

    private static List<ServerWords> with(List<ServerWords> servers, DeviceWords device) {
        List<ServerWords> more = new ArrayList<>(servers);
        more.add(new ServerWords(1, 0, "more", new UUID(3, 9), CLUSTER, List.of(device)));
        return more;
    }

    @Test
    void aReplicaNeedsADecision() {
        volume(5, "db" + ReplicationRow.MIRROR_SUFFIX, List.of());
        Rebuild.Result asked = Rebuild.of(servers(), NONE);
        assertTrue(asked.open() && asked.questions().toString().contains("was a replica"));
        assertEquals(
                "db",
                tables(Rebuild.of(servers(), answers(Set.of(5L), Set.of())))
                        .volumes()
                        .rows()
                        .getFirst()
                        .name());
    }
}
