package io.ashlar.metadata.raft;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.assertFails;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.NewBeginning;
import io.ashlar.metadata.model.TableRow;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All peers lose their disks, and the group restarts from a copy of the tables. */
@Tag("long")
class FirstPeerTest {

    /** More rows than fit into one reply. */
    private static final int VOLUMES = 250;

    private static final Instant NOW = Instant.ofEpochSecond(1_800_000_000);

    private TestGroup group;
    private RaftMetadataClient client;

    @BeforeEach
    void start(@TempDir Path directory) {
        group = TestGroup.withLongSessions(directory);
        client = group.startAll().client();
        TestGroup.registerServers(client, 3);
    }

    @AfterEach
    void stop() {
        client.close();
        group.close();
    }

    private Answer part(UUID copy, int part) {
        return client.ask(new Query.CopyTables(copy, part));
    }

    private List<TableRow> copied() {
        UUID copy = UUID.randomUUID();
        List<TableRow> rows = new ArrayList<>();
        Answer.TablePart part;
        int next = 0;
        do {
            part = assertInstanceOf(Answer.TablePart.class, part(copy, next));
            assertEquals(part, part(copy, next), "asked for again");
            rows.addAll(part.rows());
            next++;
        } while (!part.last());
        assertTrue(next > 1, "in one part");
        return rows;
    }

    private void loseAllDisks() {
        group.stopAll();
        List.of("m1", "m2", "m3").forEach(group::erase);
    }

    @Test
    void theGroupGoesOnWithTheCopiedTables() {
        for (int i = 0; i < VOLUMES; i++) {
            view(client.submit(createVolume("volume-" + i, GIB, 3)));
        }
        List<TableRow> rows = copied();
        loseAllDisks();

        FirstPeer.make(group.config("m1"), NOW, rows::forEach);
        group.startAll();
        group.awaitMember("m2");
        group.awaitMember("m3");
        assertEquals(
                rows.stream().map(new NewBeginning(NOW.getEpochSecond())::of).toList(), copied());

        group.stop("m1");
        view(client.submit(createVolume("after", GIB, 3)));
        assertEquals(rows.size() + 3 + 1 + 1 + 1, copied().size());
    }

    /** An old disk reappears. It must lose elections, which go to the most recent log. */
    @Test
    void aPeerOfTheOldGroupKnowsLess() {
        view(client.submit(createVolume("first", GIB, 3)));
        List<TableRow> rows = ((Answer.TablePart) part(UUID.randomUUID(), 0)).rows();
        group.stopAll();
        group.erase("m1");
        FirstPeer.make(group.config("m1"), NOW, rows::forEach);
        try (SurvivingPeer made = SurvivingPeer.open(group.config("m1").directory());
                SurvivingPeer old = SurvivingPeer.open(group.config("m2").directory())) {
            assertTrue(made.lastTerm() > old.lastTerm());
        }
    }

    @Test
    void aDirectoryWithTablesIsLeftAlone() {
        group.leader();
        List<TableRow> rows = List.of();
        group.stopAll();
        assertFails(
                ErrorCode.ALREADY_EXISTS,
                () -> FirstPeer.make(group.config("m1"), NOW, rows::forEach));
    }

    @Test
    void rowsThatDoNotFitTogetherLeaveAnEmptyDirectory() {
        view(client.submit(createVolume("first", GIB, 3)));
        List<TableRow> rows = ((Answer.TablePart) part(UUID.randomUUID(), 0)).rows();
        loseAllDisks();
        List<TableRow> cut = rows.subList(0, rows.size() - 2);
        assertThrows(
                StorageException.class,
                () -> FirstPeer.make(group.config("m1"), NOW, cut::forEach));
        FirstPeer.make(group.config("m1"), NOW, rows::forEach);
    }

    @Test
    void anUnknownCopyIsRefused() {
        assertInstanceOf(Answer.Rejected.class, part(UUID.randomUUID(), 1));
    }
}
