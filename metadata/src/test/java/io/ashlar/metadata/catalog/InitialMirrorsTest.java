package io.ashlar.metadata.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.VolumePolicy;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Creates volumes while one of three servers is missing. */
class InitialMirrorsTest extends CatalogFixture {

    private static final VolumePolicy THREE = new VolumePolicy(3, 1);

    InitialMirrorsTest() {
        now = 1;
        startServers(3);
    }

    private static Command create(VolumePolicy policy) {
        return new Command.CreateVolume(UUID.randomUUID(), "db", 2 << 20, 1 << 20, policy);
    }

    private List<Integer> mirrors() {
        return volume("db").extents().stream().map(id -> row(id).mirrors().size()).toList();
    }

    @Test
    void aVolumeStartsWithTwoMirrorsAndGainsTheThird() {
        expire(3);
        accepted(create(THREE));
        assertEquals(List.of(2, 2), mirrors());
        assertEquals(THREE, volume("db").policy());
        assertEquals(1, status().volumesDegraded());
        revive(3);
        Repairs repairs = new Repairs();
        for (int second = 0; second < 5; second++) {
            repairs.due(tables, LeaderView.NOTHING, second * 1_000_000_000L)
                    .forEach(catalog::submit);
        }
        assertEquals(List.of(3, 3), mirrors());
    }

    @Test
    void itNeverStartsWithOneCopyOrBelowItsMinimums() {
        expire(3);
        refused(ErrorCode.UNPLACEABLE, "needs 3 servers", create(THREE.withMinCopies(3)));
        refused(ErrorCode.UNPLACEABLE, "needs 3 servers", create(new VolumePolicy(3, 3)));
        expire(2);
        refused(ErrorCode.UNPLACEABLE, "needs 3 servers", create(THREE));
    }

    @Test
    void itIsRefusedIfNoReturningServerCouldCompleteIt() {
        refused(ErrorCode.UNPLACEABLE, "needs 4 servers", create(new VolumePolicy(4, 1)));
        drainServer(3);
        refused(ErrorCode.UNPLACEABLE, "needs 3 servers", create(THREE));
    }
}
