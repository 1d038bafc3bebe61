package io.ashlar.ops.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.ops.testing.FaultyClient;
import java.time.Duration;
import java.util.List;

/**
 * Two simulated clusters with the volumes {@code data} and {@code log}, for the tests of other
 * packages. A requested promotion is carried out at once.
 */
public final class ModelPair {

    private long millis = 1_800_000_000_000L;
    private final List<ModelSite> sites =
            List.of(new ModelSite(1, () -> millis), new ModelSite(2, () -> millis));
    private boolean linked = true;

    /** Site 0 is the primary. */
    public ModelPair() {
        sites.getFirst().offer();
        sites.getLast().discover(sites.getFirst().served());
    }

    public void setLinked(boolean up) {
        linked = up;
    }

    public GroupRole role(int site) {
        return sites.get(site).state().role();
    }

    public MetadataClient client(int site) {
        FaultyClient client = new FaultyClient(sites.get(site).catalog);
        client.on(Command.class)
                .after((_, _) -> {
                    if (role(site) == GroupRole.PROMOTING) {
                        run(site);
                    }
                });
        return client;
    }

    /** Runs several cycles of a site's runner. */
    public void run(int index) {
        ModelSite site = sites.get(index);
        RemoteCluster link =
                new FaultyPorts(
                        site,
                        sites.get(1 - index),
                        FaultyPorts.Bug.NONE,
                        () -> {
                            if (!linked) {
                                throw new StorageException(ErrorCode.UNAVAILABLE, "no answer");
                            }
                        },
                        List.of());
        GroupWorker worker = site.worker(link, 8);
        try {
            for (int i = 0; i < 30; i++) {
                millis += 1000;
                worker.step();
                sites.forEach(ModelSite::settle);
            }
        } catch (StorageException e) {
            assertEquals(e.getMessage(), site.group().status().failure());
        }
    }

    public void pass(Duration time) {
        millis += time.toMillis();
    }
}
