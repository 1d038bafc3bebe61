package io.ashlar.ops.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.LocalPeer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ReceiverRow;
import io.ashlar.ops.cluster.Audit;
import io.ashlar.ops.json.Json;
import io.ashlar.ops.testing.MemoryCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditJournalTest {

    private record Peer(MemoryCluster cluster) implements LocalPeer {
        @Override
        public boolean leads() {
            return false;
        }

        @Override
        public boolean knowsLeader() {
            return true;
        }

        @Override
        public boolean isLeftOut() {
            return false;
        }

        @Override
        public List<ReceiverRow> receivers() {
            return List.of();
        }

        @Override
        public Answer read(Query query) {
            return cluster.ask(query);
        }

        @Override
        public void propose(Command command) {
            throw new AssertionError(command);
        }
    }

    @Test
    void eachRecordIsOneLineOfJsonAlsoAcrossARestart(@TempDir Path directory) {
        MemoryCluster cluster = new MemoryCluster(() -> 1);
        List<String> lines = new ArrayList<>();
        new Audit("volume.export", "a\n\"b", "").record(cluster);
        new AuditJournal(new Peer(cluster), directory, lines::add).run();

        // A restarted peer has not replayed its log yet.
        new AuditJournal(new Peer(new MemoryCluster(() -> 1)), directory, lines::add).run();
        new Audit("volume.export", "c", "").record(cluster);
        new AuditJournal(new Peer(cluster), directory, lines::add).run();

        assertEquals(
                List.of("a\\u000a\"b", "c"),
                lines.stream()
                        .map(line -> Json.MAPPER.readTree(line).at("/audit/subject").asString())
                        .toList());
        assertEquals(2, String.join("\n", lines).lines().count());
    }
}
