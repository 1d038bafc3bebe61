package io.ashlar.ops.daemon;

import static io.ashlar.ops.testing.MemoryCluster.device;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.testing.MemoryCluster;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests when a restarted server lets a rolling update continue. */
class ServerReadinessTest {

    private static final ServerId SELF = new ServerId("s1");
    private static final ServerId OTHER = new ServerId("s2");
    private static final Optional<String> READY = Optional.empty();
    private static final Optional<String> RESYNCING =
            Optional.of("resyncing (volumes out of sync: 1)");

    private final MemoryCluster catalog = new MemoryCluster(() -> 1_000);
    private final ServerReadiness readiness = new ServerReadiness(SELF, catalog);

    ServerReadinessTest() {
        for (int n = 1; n <= 2; n++) {
            catalog.register(n, "s" + n, "zone", device(n, "/disk", 1L << 40));
        }
    }

    /** Creates a volume whose mirror on this server is out of sync. */
    private void createBehind(String name) {
        VolumeView view = catalog.create(name, 2);
        catalog.markOutOfSync(view, own(view), 2);
    }

    private void catchUp(String name) {
        VolumeView view = catalog.volume(name);
        ExtentRow extent = view.extents().getFirst();
        catalog.submit(
                new Command.ChangeMembers(
                        List.of(
                                new Command.AddMember(
                                        extent.id(), 1, extent.setVersion(), own(view)))));
    }

    private static MirrorId own(VolumeView view) {
        return view.locations().values().stream()
                .filter(row -> row.server().equals(SELF))
                .findFirst()
                .orElseThrow()
                .mirror();
    }

    @Test
    void waitsOnlyForTheMirrorsThatWereBehindAtFirst() {
        createBehind("db");
        assertEquals(RESYNCING, readiness.check());
        createBehind("later");
        assertEquals(RESYNCING, readiness.check());
        catchUp("db");
        assertEquals(READY, readiness.check());
    }

    @Test
    void doesNotWaitWhileThereIsNoServerToCopyFrom() {
        createBehind("db");
        catalog.submit(new Command.ExpireServer(OTHER, 2));
        assertEquals(READY, readiness.check());
        catalog.submit(new Command.ReturnServer(OTHER, 2));
        assertEquals(RESYNCING, readiness.check());
    }

    @Test
    void needsASessionOnlyUntilItIsReady() {
        catalog.submit(new Command.ExpireServer(SELF, 1));
        assertTrue(readiness.check().isPresent());
        catalog.submit(new Command.ReturnServer(SELF, 1));
        assertEquals(READY, readiness.check());
        catalog.submit(new Command.ExpireServer(SELF, 1));
        assertEquals(READY, readiness.check());
    }

    @Test
    void aRefusedQueryIsNotTakenForSuccess() {
        assertEquals(
                Optional.of("cannot read the state of the mirrors: no server 'removed'"),
                new ServerReadiness(new ServerId("removed"), catalog).check());
    }
}
