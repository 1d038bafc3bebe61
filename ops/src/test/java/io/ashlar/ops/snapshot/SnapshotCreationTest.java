package io.ashlar.ops.snapshot;

import static io.ashlar.ops.testing.Failures.assertFails;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.RequestKey;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.ops.testing.FaultyClient;
import io.ashlar.ops.testing.MemoryCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SnapshotCreationTest {

    @Test
    void aRepeatedRequestWhoseSnapshotHasFailedGetsThatFailure() {
        MemoryCluster cluster = MemoryCluster.withTwoVolumes();
        cluster.token("api", Role.ADMIN, "", Quota.NONE);
        long token = cluster.tables().tokens().rows().getFirst().id();
        Optional<RequestKey> key = Optional.of(new RequestKey(new UUID(1, 1), 1));
        FaultyClient api = new FaultyClient(cluster);
        api.on(Command.PlanSnapshots.class)
                .answer(plan ->
                        cluster.submit(
                                new Command.OnBehalf(token, key, Optional.empty(), plan, "")));
        SnapshotCreation creation = new SnapshotCreation(api, Duration.ofMinutes(1));
        List<SnapshotName> names = List.of(new SnapshotName("data", "s"));
        var _ = creation.start(names);
        SnapshotRow planned = cluster.snapshots().getFirst();
        cluster.accept(new Command.GiveUpSnapshot(planned.volume(), planned.id(), "no space"));

        assertFails(
                ErrorCode.CONFLICT,
                "no space; try again with a new key",
                () -> creation.runRepeatable(names));
    }
}
