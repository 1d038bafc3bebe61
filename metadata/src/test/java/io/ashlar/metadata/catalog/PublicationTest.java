package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.refusal;
import static io.ashlar.metadata.catalog.Cluster.releaseLease;
import static io.ashlar.metadata.catalog.Cluster.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.Publications.Publication;
import io.ashlar.metadata.model.VolumeRow;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PublicationTest extends CatalogFixture {

    @BeforeEach
    void make() {
        startServers(3);
        catalog.submit(createVolume("db", GIB, 2));
    }

    private Answer publish(String node, boolean shared) {
        return catalog.submit(new Command.PublishVolume("db", node, false, shared));
    }

    private static Publications publications(Answer answer) {
        return assertInstanceOf(Answer.Volume.class, answer, answer::toString)
                .view()
                .volume()
                .publications();
    }

    @Test
    void oneNodeHasItAloneAndEachTimeUnderAnotherNumber() {
        Publications first = publications(publish("a", false));
        assertEquals(
                List.of(new Publication(1, "a", false, false, Optional.empty())), first.rows());
        assertEquals(first, publications(publish("a", false)), "the same again");
        assertEquals(ErrorCode.IN_USE, refusal(publish("b", false)));
        assertEquals(ErrorCode.IN_USE, refusal(publish("b", true)));

        catalog.submit(new Command.UnpublishVolume("db", "a", 0));
        assertEquals(3, publications(publish("a", false)).rows().getFirst().number());
    }

    /** A CSI controller that was paused may refer to an old publication. */
    @Test
    void onlyThePublicationThatIsMeantEnds() {
        long first = publications(publish("a", false)).rows().getFirst().number();
        catalog.submit(new Command.UnpublishVolume("db", "a", first));
        Publications later = publications(publish("a", false));
        assertEquals(
                later, publications(catalog.submit(new Command.UnpublishVolume("db", "a", first))));
    }

    @Test
    void aServerThatHasSaidNothingDoesNotServeIt() {
        long volume = view(publish("a", false)).volume().id().value();
        catalog.submit(Cluster.register(4, 1));
        Command acquire = acquireLease(new VolumeId(volume), 4);
        refused(ErrorCode.UNAVAILABLE, acquire);
    }

    @Test
    void nodesThatAllAskForSharingShareIt() {
        publish("a", true);
        assertEquals(2, publications(publish("b", true)).rows().size());
        assertEquals(ErrorCode.ALREADY_EXISTS, refusal(publish("b", false)));
        assertEquals(ErrorCode.IN_USE, refusal(publish("c", false)));
        Answer left = catalog.submit(new Command.UnpublishVolume("db", "a", 0));
        assertEquals("b", publications(left).rows().getFirst().node());
        assertTrue(
                publications(catalog.submit(new Command.UnpublishVolume("db", "", 0)))
                        .rows()
                        .isEmpty());
    }

    @Test
    void itsCoordinatorIsToldOnce() {
        VolumeRow volume = volume("db");
        catalog.submit(acquireLease(volume.id(), 1));
        publish("a", false);
        assertEquals(1, replanned(1).size());
        catalog.submit(releaseLease(volume.id(), 1, 1));
        catalog.submit(acquireLease(volume.id(), 1));
        assertEquals(0, replanned(1).size());
        publish("a", false);
        assertEquals(0, replanned(1).size(), "nothing has changed");
    }

    @Test
    void aPublishedVolumeIsDeletedByForceOnly() {
        publish("a", false);
        refused(ErrorCode.IN_USE, new Command.DeleteVolume("db", false));
        done(new Command.DeleteVolume("db", true));
        assertEquals(ErrorCode.NOT_FOUND, refusal(publish("a", false)));
    }
}
