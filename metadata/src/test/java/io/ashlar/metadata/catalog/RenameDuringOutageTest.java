package io.ashlar.metadata.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.table.Schema;
import java.util.List;
import org.junit.jupiter.api.Test;

class RenameDuringOutageTest {
    @Test
    void aNameIsFreedWhileAServerIsDown() {
        ApiCluster cluster = new ApiCluster();
        cluster.snapshot(cluster.make("db"));
        cluster.expire(2);
        cluster.accepted(new Command.RenameVolume("db", "new", true));
        assertEquals(List.of(), cluster.tables.table(Schema.FORMER_NAMES).rows());
    }
}
