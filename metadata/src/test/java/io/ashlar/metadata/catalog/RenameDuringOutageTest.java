package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.advertiseNvme;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Command;
import java.util.List;
import org.junit.jupiter.api.Test;

class RenameDuringOutageTest {
    @Test
    void aNameIsFreedOnlyIfEachServerThatIsDownIsKnownToForgetNames() {
        ApiCluster cluster = new ApiCluster();
        cluster.snapshot(cluster.make("db"));
        cluster.accepted(advertiseNvme(2, "10.0.0.2"));
        cluster.expire(2);
        cluster.accepted(new Command.RenameVolume("db", "new", true));
        assertEquals(List.of(), cluster.tables.formerNames().rows());

        cluster.expire(3);
        cluster.refused(ErrorCode.CONFLICT, new Command.RenameVolume("new", "other", true));
    }
}
