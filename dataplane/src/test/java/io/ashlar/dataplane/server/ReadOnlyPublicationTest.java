package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.fail;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.Proxies;
import io.ashlar.dataplane.server.attach.ReadOnlyVolume;
import io.ashlar.dataplane.server.attach.VolumeLookup;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.HostPath;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Checks that enforcing read-only publications does not affect a volume's writers. */
class ReadOnlyPublicationTest {

    private static VolumeView view(long id, Publications publications) {
        VolumeRow volume =
                new VolumeRow(
                        new VolumeId(id),
                        "v",
                        1 << 20,
                        1 << 20,
                        List.of(new ExtentId(3)),
                        new VolumePolicy(1, 1),
                        new Lease(0, Optional.empty()));
        return new VolumeView(
                volume.withPublications(publications),
                List.of(),
                Map.of(),
                Map.of(),
                List.of(),
                List.of(),
                false);
    }

    @Test
    void anAttachByNameDoesNotEraseTheCachedPublications() {
        VolumeView published = view(1, Publications.NONE.with("writer", false, false));
        VolumeView byName = view(1, Publications.NONE);
        VolumeView recreated = view(2, Publications.NONE);

        assertSame(published, VolumeLookup.toCache(published, byName));
        assertSame(published, VolumeLookup.toCache(byName, published));
        assertSame(recreated, VolumeLookup.toCache(published, recreated));
    }

    @Test
    void aReadersFlushDoesNotReachTheCoordinator() {
        AttachedVolume coordinator = Proxies.unused(AttachedVolume.class);
        List<Done> replies = new ArrayList<>();

        new ReadOnlyVolume(coordinator).flush(Reply.of(replies::add, (_, why) -> fail(why)));

        assertEquals(List.of(Done.DONE), replies);
    }

    @Test
    void aReadersPathIsRegisteredSoThatItLearnsItsStateAndTheSize() {
        List<Object> passed = new ArrayList<>();
        AttachedVolume coordinator =
                Proxies.of(AttachedVolume.class, (_, _, arguments) -> passed.add(arguments[0]));
        HostPath path = Proxies.unused(HostPath.class);

        new ReadOnlyVolume(coordinator).arrive(path, Reply.of(_ -> {}, (_, why) -> fail(why)));

        assertSame(path, passed.getFirst());
    }
}
