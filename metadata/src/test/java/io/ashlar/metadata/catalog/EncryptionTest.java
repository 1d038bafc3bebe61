package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.cloneSnapshot;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.refusal;
import static io.ashlar.metadata.catalog.Cluster.releaseLease;
import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeView;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when an encrypted volume can be created, and which servers may coordinate it. */
class EncryptionTest extends CatalogFixture {

    private static final MasterId OLD = new MasterId("2026", "0123456789abcdef");
    private static final MasterId NEW = new MasterId("2027", "fedcba9876543210");
    private static final VolumePolicy PLAIN = new VolumePolicy(3, 1);

    @BeforeEach
    void theFirstServerHasNoKey() {
        registerServers(3);
        hear(1, Set.of());
        hear(2, Set.of(OLD));
        hear(3, Set.of(OLD));
    }

    private void hear(int server, Set<MasterId> keys) {
        heartbeat(server, Cluster.ABLE.withMasterKeys(keys));
    }

    private static VolumePolicy encrypted(MasterId master) {
        return PLAIN.withKey(Optional.of(new WrappedKey(new UUID(1, 2), master, "c2VhbGVk")));
    }

    private Answer create(String name, VolumePolicy policy) {
        return catalog.submit(createVolume(name, GIB, policy));
    }

    private Answer acquire(VolumeId volume, int server) {
        return catalog.submit(acquireLease(volume, server));
    }

    @Test
    void isMadeOnlyIfAServerCanServeIt() {
        assertEquals(ErrorCode.LOCKED, refusal(create("secret", encrypted(NEW))));
        hear(3, Set.of(OLD, NEW));
        assertInstanceOf(Answer.Volume.class, create("secret", encrypted(NEW)));
    }

    @Test
    void goesOnlyToServersThatHaveItsMasterKey() {
        VolumeId secret = Cluster.view(create("secret", encrypted(OLD))).volume().id();
        VolumeId plain = Cluster.view(create("plain", PLAIN)).volume().id();
        assertEquals(ErrorCode.LOCKED, refusal(acquire(secret, 1)));
        assertInstanceOf(Answer.LeaseGranted.class, acquire(plain, 1));
        assertInstanceOf(Answer.LeaseGranted.class, acquire(secret, 2));
        assertEquals(
                new Answer.Handover(secret, 1, server(2), server(3)),
                catalog.ask(new Query.WantHandover("secret", Optional.empty())));
        assertEquals(
                ErrorCode.LOCKED,
                refusal(catalog.ask(new Query.WantHandover("secret", Optional.of(server(1))))));
    }

    @Test
    void rewrappingStartsNoNewEpoch() {
        VolumeId secret = Cluster.view(create("secret", encrypted(OLD))).volume().id();
        acquire(secret, 2);
        Command rekey = new Command.ConfigureVolume(secret, encrypted(OLD), encrypted(NEW));
        assertEquals(ErrorCode.LOCKED, refusal(catalog.submit(rekey)), "nobody could use it");
        hear(2, Set.of(OLD, NEW));
        assertEquals(ErrorCode.LOCKED, refusal(catalog.submit(rekey)), "the third could not");
        hear(3, Set.of(OLD, NEW));
        assertEquals(false, volumeAfter(rekey).outgrown());
        refused(ErrorCode.INVALID, new Command.ConfigureVolume(secret, encrypted(NEW), PLAIN));
    }

    @Test
    void aCloneHasTheKeyOfItsOrigin() {
        VolumeId secret = Cluster.view(create("secret", encrypted(OLD))).volume().id();
        acquire(secret, 2);
        takeAt(plannedSnapshot("secret", "monday"), 9);
        Answer clone = catalog.submit(cloneSnapshot("secret", "monday", "heir", 3));
        assertEquals(encrypted(OLD), Cluster.view(clone).volume().policy());
    }

    /** Placement and the balancer do not consider keys. */
    @Test
    void aServerWithTheKeyRepairsAVolumeWhoseMirrorsAreAllOnServersWithoutIt() {
        VolumeView view = Cluster.view(create("secret", encrypted(OLD)));
        VolumeId secret = view.volume().id();
        ExtentRow extent = view.extents().getFirst();
        acquire(secret, 2);
        removeMember(extent.mirrors().getFirst());
        catalog.submit(releaseLease(secret, 2, 1));
        catalog.submit(Cluster.register(4, 1));
        hear(2, Set.of());
        hear(3, Set.of());
        hear(4, Set.of(OLD));

        assertEquals(List.of(secret), neglected(4));
    }
}
