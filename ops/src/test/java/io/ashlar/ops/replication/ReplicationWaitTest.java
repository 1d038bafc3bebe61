package io.ashlar.ops.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.replication.RoleChange;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.testing.FaultyClient;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command with {@code --wait} returns when the replica has the data, and no earlier. */
class ReplicationWaitTest extends OnTwoSites {

    /** Runs a command at one site. The receiver's runner starts late, and works between polls. */
    private void assertWaits(ModelSite site, String line, ModelSite sender, ModelSite receiver) {
        GroupWorker worker = receiver.worker(sender.served(), 8);
        FaultyClient client = new FaultyClient(site.catalog);
        client.on(Command.class).after((_, _) -> site.settle());
        client.on(Query.ListReplications.class)
                .skipping(3)
                .before(_ -> advance(worker, sender, receiver));

        CommandRunner.on(client).ashlar("replication " + line + " --wait --timeout 1min");

        assertEquals(
                sender.content(), receiver.content(receiver.state().newest().orElseThrow().id()));
    }

    private void advance(GroupWorker worker, ModelSite sender, ModelSite receiver) {
        receiver.discover(sender.served());
        for (int step = 0; step < 4; step++) {
            millis += 3000;
            worker.step();
            List.of(sender, receiver).forEach(ModelSite::settle);
        }
    }

    private void replicate() {
        write(primary, 1, 0, 1);
        replica.discover(primary.served());
        cycle(replica, primary);
    }

    @Test
    void createWaitsForTheFirstPoint() {
        write(primary, 1, 0, 1);
        primary.accept(new Command.DeleteReplication(ModelSite.GROUP, false));

        assertWaits(primary, "create shop data log --remote other", primary, replica);
    }

    @Test
    void addWaitsForAPointWithTheVolume() {
        replicate();
        primary.createVolume("index");
        primary.disk(primary.volume("index").volume().id()).write(ModelSite.CLIENT, 0, 7);

        assertWaits(primary, "add shop index", primary, replica);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rejoinWaitsForTheOtherSidesContent(boolean atPromotedSite) {
        replicate();
        replica.changeRole(RoleChange.FORCE_PROMOTE);
        write(primary, 2, 0);
        write(replica, 3, 1);
        cycle(replica, primary);
        ModelSite site = atPromotedSite ? replica : primary;

        assertWaits(site, "rejoin shop", atPromotedSite ? primary : replica, site);
    }
}
