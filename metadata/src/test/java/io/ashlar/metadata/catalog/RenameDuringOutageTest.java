package io.ashlar.metadata.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Command;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RenameDuringOutageTest {
    @Test
    void aNameIsFreedOnlyIfEachServerThatIsDownIsKnownToForgetNames() {
        ApiCluster cluster = new ApiCluster();
        cluster.snapshot(cluster.make("db"));
        cluster.accepted(
                new Command.AdvertiseNvme(
                        Cluster.holder(2, 1), Optional.of(new HostPort("10.0.0.2", 4420))));
        cluster.accepted(new Command.ExpireServer(Cluster.server(2), 1));
        cluster.accepted(new Command.RenameVolume("db", "new", true));
        assertEquals(List.of(), cluster.tables.formerNames().rows());

        cluster.accepted(new Command.ExpireServer(Cluster.server(3), 1));
        cluster.refused(ErrorCode.CONFLICT, new Command.RenameVolume("new", "other", true));
    }
}
