package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.EndedSnapshots;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.table.MemoryTables;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The leader's cost for one snapshot does not depend on the snapshots of other volumes. */
class SnapshotCostTest {

    private static final class Counted implements ManySnapshots.Storage {
        final MemoryTables tables = new MemoryTables();
        final CountedTables counter = new CountedTables(tables);

        @Override
        public <T> T read(Function<TablesView, T> reading) {
            return reading.apply(counter.view());
        }

        @Override
        public <T> T apply(Function<Tables, T> change) {
            return change.apply(counter.view());
        }
    }

    private final Counted storage = new Counted();

    private static long rowsToTakeAndDelete(int servers, int volumes) {
        Counted storage = new Counted();
        ManySnapshots cluster = new ManySnapshots(storage, servers, volumes, 10);
        storage.counter.rows();
        cluster.take("v0", "new");
        assertEquals(3, cluster.delete("v0", "s0").size());
        return storage.counter.rows();
    }

    @Test
    void takingAndDeletingOneReadsNoRowsOfOtherVolumes() {
        assertEquals(rowsToTakeAndDelete(3, 1), rowsToTakeAndDelete(3, 200));
        assertEquals(rowsToTakeAndDelete(20, 1), rowsToTakeAndDelete(20, 200));
    }

    private Set<ServerId> serversOf(VolumeId volume) {
        return Views.volume(storage.tables, volume).orElseThrow().locations().values().stream()
                .map(LocationRow::server)
                .collect(Collectors.toSet());
    }

    @Test
    void exactlyTheServersOfTheVolumeAreToldWhichSnapshotEnded() {
        ManySnapshots cluster = new ManySnapshots(storage, 10, 10, 1);
        for (int v = 0; v < 10; v++) {
            SnapshotRow row = cluster.take("v" + v, "new");
            Map<ServerId, Answer.MirrorsOn> answers = cluster.delete("v" + v, "new");

            assertEquals(serversOf(row.volume()), answers.keySet());
            for (Answer.MirrorsOn answer : answers.values()) {
                assertEquals(Set.of(row.id()), answer.ended().get(row.volume()));
                assertFalse(answer.knownSnapshots().any() || answer.knownMirrors().any());
            }
        }
    }

    @Test
    void aServerOfAnEarlierVersionGetsWhatRemainsOfItsOwnVolumes() {
        ManySnapshots cluster = new ManySnapshots(storage, 30, 30, 20);
        cluster.delete("v0", "s0");
        cluster.submit(Cluster.createVolume("plain", 1 << 20, 3));
        for (int n = 1; n <= 30; n++) {
            Map<VolumeId, Set<SnapshotId>> own = new HashMap<>();
            for (SnapshotRow row : storage.tables.snapshots().rows()) {
                if (serversOf(row.volume()).contains(server(n))) {
                    own.computeIfAbsent(row.volume(), _ -> new HashSet<>()).add(row.id());
                }
            }
            storage.counter.rows();

            Answer.MirrorsOn answer = cluster.ask(new Query.ListMirrors(server(n), 0, 0, false));

            assertEquals(own, answer.snapshots());
            assertTrue(answer.knownSnapshots().any());
            assertTrue(storage.counter.rows() < 40 + 25L * own.size());
        }
    }

    @Test
    void afterADeletionThatAnEarlierVersionAppliedAllServersGetFullLists() {
        ManySnapshots cluster = new ManySnapshots(storage, 10, 2, 3);
        cluster.submit(new Command.DeleteSnapshot("v1", "s0"));
        storage.tables.table(Schema.ENDED).remove(0L);

        Map<ServerId, Answer.MirrorsOn> answers = cluster.delete("v0", "s0");

        assertEquals(10, answers.size());
        assertTrue(answers.values().stream().allMatch(answer -> answer.knownSnapshots().any()));
    }

    @Test
    void theRingBufferAnswersCompletelyOrNotAtAll() {
        MemoryTables tables = storage.tables;
        int all = EndedSnapshots.CAPACITY + 100;
        List<SnapshotKey> keys = new ArrayList<>();
        for (int i = 1; i <= all; i++) {
            keys.add(new SnapshotKey(new VolumeId(1), new SnapshotId(i)));
            EndedSnapshots.add(tables, keys.getLast());
        }
        for (int count : new int[] {100, 101, all - 101, all - 100, all - 99, all - 1, all}) {
            assertEquals(
                    Optional.of(keys.subList(count, all)), EndedSnapshots.since(tables, count));
        }
        for (int count : new int[] {-1, 0, 99, all + 1}) {
            assertEquals(Optional.empty(), EndedSnapshots.since(tables, count));
        }

        // An earlier version counts a deletion, but leaves the old row in its slot.
        tables.putCluster(tables.cluster().withSnapshotsEnded(1));
        EndedSnapshots.add(tables, keys.getFirst());
        assertEquals(Optional.empty(), EndedSnapshots.since(tables, all));
        assertEquals(Optional.of(keys.subList(0, 1)), EndedSnapshots.since(tables, all + 1));
    }
}
