package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.register;
import static io.ashlar.metadata.catalog.Cluster.releaseLease;
import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the choice of a coordinator, for a volume whose mirror on server 2 is out of sync. */
class CoordinatorWorkTest extends CatalogFixture {

    private static final VolumeId VOLUME = new VolumeId(1);

    @BeforeEach
    void removeTheMirrorOfServer2() {
        registerServers(3);
        VolumeView view = addVolume("db", GIB, 3);
        catalog.submit(acquireLease(VOLUME, 1));
        removeMember(mirrorOnServer(view.extents().getFirst().id(), 2));
    }

    private List<VolumeId> unusedLeases(ServerId server) {
        return volumeIds(new Query.ListUnusedLeases(server));
    }

    @Test
    void eachLeaseIsUnusedUntilItsTakeoverIsRecorded() {
        for (long epoch = 1; epoch <= 2; epoch++) {
            catalog.submit(acquireLease(VOLUME, 1));
            assertEquals(List.of(VOLUME), unusedLeases(server(1)));
            assertEquals(List.of(), unusedLeases(server(3)));

            ExtentRow row = tables.extents().rows().getFirst();
            Command.Activate activate =
                    new Command.Activate(row.id(), epoch, row.setVersion(), row.inSync(), 1, false);
            applied(activate);
            assertEquals(List.of(), unusedLeases(server(1)));
            catalog.submit(releaseLease(VOLUME, 1, epoch));
        }
    }

    @Test
    void theLeaseOfAnEarlierProcessIsNotListedAsUnused() {
        catalog.submit(register(1, 2));
        assertEquals(List.of(), unusedLeases(server(1)));
    }

    @Test
    void aVolumeWithALiveCoordinatorNeedsNoOther() {
        assertEquals(List.of(), neglected(1));
        assertEquals(List.of(), neglected(3));
    }

    @Test
    void oneLiveServerWithAnInSyncMirrorIsChosen() {
        catalog.submit(releaseLease(VOLUME, 1, 1));
        assertEquals(List.of(VOLUME), neglected(3));
        assertEquals(List.of(), neglected(2), "its copy is not good");
        assertEquals(List.of(), neglected(1), "not chosen by the hash");
    }

    @Test
    void anExpiredCoordinatorIsReplaced() {
        expire(1);
        assertEquals(List.of(VOLUME), neglected(3));
    }

    @Test
    void aCoordinatorOfAnEarlierProcessIsReplaced() {
        catalog.submit(register(1, 2));
        assertEquals(List.of(VOLUME), neglected(3));
    }

    @Test
    void thereIsNothingToDoWhileTheMirrorsServerIsAway() {
        expire(2);
        catalog.submit(releaseLease(VOLUME, 1, 1));
        assertEquals(List.of(), neglected(1));
        assertEquals(List.of(), neglected(3));
    }

    /** Otherwise every idle volume with a mirror there would be taken over every two seconds. */
    @Test
    void thereIsNothingToDoWhileTheMirrorsDeviceHasFailed() {
        catalog.submit(releaseLease(VOLUME, 1, 1));
        catalog.submit(new Command.ReportDevice(server(2), device(2), true));
        assertEquals(List.of(), neglected(3));
        catalog.submit(new Command.ReportDevice(server(2), device(2), false));
        assertEquals(List.of(VOLUME), neglected(3));
    }
}
