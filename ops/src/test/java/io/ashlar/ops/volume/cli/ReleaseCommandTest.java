package io.ashlar.ops.volume.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.id.Opener;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.AttachedClient;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.testing.MemoryCluster;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReleaseCommandTest extends CommandRunner {
    private final MemoryCluster cluster = MemoryCluster.withTwoVolumes();

    ReleaseCommandTest() {
        connectTo(cluster);
        cluster.reportClients(1);
    }

    private void take(int boot) {
        Opener opener =
                new Opener("web", new UUID(1, 1), new UUID(2, boot), "nbd0", new UUID(3, boot), "");
        cluster.accept(new Command.TakeVolume(cluster.volume("data").volume().id(), opener, false));
    }

    private int publications() {
        return cluster.volume("data").volume().publications().rows().size();
    }

    @Test
    void fencesAnOwnerOnlyWithConsentAndCanBeRepeated() {
        take(1);
        succeeds("volume show data", "owned by", "web      nbd0", "2026-12-23T13:10:00Z");

        fails("in use by nbd0 on machine 'web'", "release data");
        assertEquals(1, publications());
        succeeds("release data --yes");
        assertEquals(0, publications());
        succeeds("release data --yes");
    }

    @Test
    void failsIfTheOwnerHasTakenTheVolumeAgainMeanwhile() {
        take(1);
        cluster.on(Command.UnpublishVolume.class).after((_, _) -> take(2));

        fails("in use by nbd0 on machine 'web'", "release data --yes");
    }

    @Test
    void failsIfOthersThatItCannotFenceMayWrite() {
        cluster.reportClients(
                1,
                new AttachedClient(
                        cluster.volume("data").volume().id(),
                        cluster.process(1).server(),
                        "nbd",
                        "10.0.0.7",
                        false));
        fails("has no owner to fence", "release data --yes");

        cluster.accept(new Command.PublishVolume("data", "vm", false, false));
        fails("is published to node 'vm'", "release data --yes");
        assertEquals(1, publications());
    }
}
