package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.catalog;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.holder;
import static io.ashlar.metadata.catalog.Cluster.register;
import static io.ashlar.metadata.catalog.Cluster.server;
import static io.ashlar.metadata.catalog.Cluster.view;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the choice of a coordinator, for a volume whose mirror on server 2 is out of sync. */
class CoordinatorWorkTest {

    private static final VolumeId VOLUME = new VolumeId(1);

    private final Catalog catalog = catalog(3);

    @BeforeEach
    void removeTheMirrorOfServer2() {
        VolumeView view = view(catalog.submit(createVolume("db", GIB, 3)));
        catalog.submit(new Command.AcquireLease(VOLUME, holder(1, 1), false));
        ExtentRow extent = view.extents().getFirst();
        MirrorId mirror =
                view.locations().values().stream()
                        .filter(location -> location.server().equals(server(2)))
                        .map(LocationRow::mirror)
                        .findFirst()
                        .orElseThrow();
        catalog.submit(Cluster.changeMembers(new Command.RemoveMember(extent.id(), 1, 1, mirror)));
    }

    private List<VolumeId> neglected(ServerId server) {
        return listed(new Query.ListNeglected(server));
    }

    private List<VolumeId> unusedLeases(ServerId server) {
        return listed(new Query.ListUnusedLeases(server));
    }

    private List<VolumeId> listed(Query query) {
        return ((Answer.Volumes) catalog.ask(query)).volumes().stream().map(v -> v.id()).toList();
    }

    @Test
    void eachLeaseIsUnusedUntilItsTakeoverIsRecorded() {
        for (long epoch = 1; epoch <= 2; epoch++) {
            catalog.submit(new Command.AcquireLease(VOLUME, holder(1, 1), false));
            assertEquals(List.of(VOLUME), unusedLeases(server(1)));
            assertEquals(List.of(), unusedLeases(server(3)));

            ExtentRow row = catalog.tables().extents().rows().getFirst();
            Command.Activate activate =
                    new Command.Activate(row.id(), epoch, row.setVersion(), row.inSync(), 1, false);
            catalog.submit(new Command.ChangeMembers(List.of(activate)));
            assertEquals(List.of(), unusedLeases(server(1)));
            catalog.submit(new Command.ReleaseLease(VOLUME, holder(1, 1), epoch));
        }
    }

    @Test
    void theLeaseOfAnEarlierProcessIsNotListedAsUnused() {
        catalog.submit(register(1, 2));
        assertEquals(List.of(), unusedLeases(server(1)));
    }

    @Test
    void aVolumeWithALiveCoordinatorNeedsNoOther() {
        assertEquals(List.of(), neglected(server(1)));
        assertEquals(List.of(), neglected(server(3)));
    }

    @Test
    void oneLiveServerWithAnInSyncMirrorIsChosen() {
        catalog.submit(new Command.ReleaseLease(VOLUME, holder(1, 1), 1));
        assertEquals(List.of(VOLUME), neglected(server(3)));
        assertEquals(List.of(), neglected(server(2)), "its copy is not good");
        assertEquals(List.of(), neglected(server(1)), "not chosen by the hash");
    }

    @Test
    void anExpiredCoordinatorIsReplaced() {
        catalog.submit(new Command.ExpireServer(server(1), 1));
        assertEquals(List.of(VOLUME), neglected(server(3)));
    }

    @Test
    void aCoordinatorOfAnEarlierProcessIsReplaced() {
        catalog.submit(register(1, 2));
        assertEquals(List.of(VOLUME), neglected(server(3)));
    }

    @Test
    void thereIsNothingToDoWhileTheMirrorsServerIsAway() {
        catalog.submit(new Command.ExpireServer(server(2), 1));
        catalog.submit(new Command.ReleaseLease(VOLUME, holder(1, 1), 1));
        assertEquals(List.of(), neglected(server(1)));
        assertEquals(List.of(), neglected(server(3)));
    }

    /** Otherwise every idle volume with a mirror there would be taken over every two seconds. */
    @Test
    void thereIsNothingToDoWhileTheMirrorsDeviceHasFailed() {
        catalog.submit(new Command.ReleaseLease(VOLUME, holder(1, 1), 1));
        catalog.submit(new Command.ReportDevice(server(2), device(2), true));
        assertEquals(List.of(), neglected(server(3)));
        catalog.submit(new Command.ReportDevice(server(2), device(2), false));
        assertEquals(List.of(VOLUME), neglected(server(3)));
    }
}
