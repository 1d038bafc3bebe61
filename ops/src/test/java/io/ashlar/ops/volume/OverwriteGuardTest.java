package io.ashlar.ops.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.api.route.TokenClient;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.testing.MemoryCluster;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OverwriteGuardTest {

    @Test
    void onlyTheCommandLineIsAdvisedToForce() {
        MemoryCluster cluster = MemoryCluster.withTwoVolumes();
        VolumeRow db = cluster.create("db", 1).volume();
        cluster.submit(new Command.AcquireLease(db.id(), cluster.process(1), false));
        cluster.token("t", Role.ADMIN, "", Quota.NONE);
        TokenRow token = cluster.tables().tokens().rows().getFirst();

        String refusal =
                "server '%s' serves volume 'db': detach its clients"
                        .formatted(cluster.process(1).server());
        assertEquals(refusal + ", or add --force", refusal(cluster, db));
        assertEquals(refusal, refusal(new TokenClient(cluster, Optional.empty(), token, ""), db));
    }

    private static String refusal(ClusterAccess cluster, VolumeRow volume) {
        OverwriteGuard guard = new OverwriteGuard(cluster, volume, _ -> {});
        return String.valueOf(
                assertThrows(StorageException.class, () -> guard.awaitUnused(Duration.ZERO))
                        .getMessage());
    }
}
