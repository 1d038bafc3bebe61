package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.Opener;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AttachedClient;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Checks who may take a volume. */
class OwnersTest extends CatalogFixture {
    private static final String HELD = "in use by nbd0 on machine 'web', since ";

    private final VolumeId db;
    private long requests;

    OwnersTest() {
        startServers(3);
        db = addVolume("db", 1 << 30, 3).volume().id();
    }

    private Command take(String host, int machine, int boot, String device, boolean shared) {
        Opener opener =
                new Opener(
                        host,
                        new UUID(1, machine),
                        new UUID(machine, boot),
                        device,
                        new UUID(3, ++requests));
        return new Command.TakeVolume(db, opener, shared);
    }

    private Command byWeb(int boot, String device) {
        return take("web", 1, boot, device, false);
    }

    private List<String> grants() {
        return row(db).publications().rows().stream()
                .map(row -> row.node() + "#" + row.number())
                .toList();
    }

    @Test
    void anOwnerExcludesAllOthersAndIsNamed() {
        Command first = byWeb(1, "nbd0");
        accepted(first);
        accepted(first);

        refused(ErrorCode.IN_USE, HELD, take("mail", 2, 1, "nbd0", false));
        refused(ErrorCode.IN_USE, HELD, take("mail", 2, 1, "nbd0", true));
        refused(ErrorCode.IN_USE, HELD, take("web", 2, 1, "nbd0", false));
        refused(ErrorCode.IN_USE, HELD, byWeb(1, "nbd1"));
        refused(
                ErrorCode.IN_USE,
                HELD,
                new Command.PublishVolume("db", "nqn.2014-08.org.example:host", false, false));
        refused(ErrorCode.IN_USE, "ashlar release db", new Command.DeleteVolume("db", false));
        assertEquals(List.of("owner:web:nbd0#1"), grants());
        assertEquals(
                row(db).publications().rows(),
                imported().volumes().require(db).publications().rows());
    }

    @Test
    void aRebootedMachineOrTheSameDeviceGetsANewGrant() {
        accepted(byWeb(1, "nbd0"));

        accepted(byWeb(1, "nbd0"));
        assertEquals(List.of("owner:web:nbd0#2"), grants());
        accepted(byWeb(2, "nbd7"));
        assertEquals(List.of("owner:web:nbd7#3"), grants());
    }

    @Test
    void ownersShareAVolumeOnlyIfAllAskForThat() {
        accepted(take("web", 1, 1, "nbd0", true));
        accepted(take("mail", 2, 1, "nbd0", true));

        refused(ErrorCode.IN_USE, HELD, take("news", 3, 1, "nbd0", false));
        refused(ErrorCode.IN_USE, HELD, take("web", 3, 1, "nbd0", true));
        accepted(take("web", 1, 2, "nbd0", true));
        assertEquals(List.of("owner:mail:nbd0#2", "owner:web:nbd0#3"), grants());
    }

    @Test
    void aPublicationOfAnOperatorIsNeverReplaced() {
        accepted(new Command.PublishVolume("db", "owner:web:nbd0", false, false));

        refused(ErrorCode.IN_USE, "is published to node", byWeb(1, "nbd0"));
    }

    @Test
    void clientsWithoutAPublicationAreNotFenced() {
        forceLease(db, 1);
        refused(ErrorCode.UNAVAILABLE, "not yet reported", byWeb(1, "nbd0"));

        report(2, new AttachedClient(db, server(2), "nbd", "10.0.0.7"));
        refused(ErrorCode.CONFLICT, "NBD client at 10.0.0.7", byWeb(1, "nbd0"));

        report(1);
        report(2);
        expire(3);
        accepted(byWeb(1, "nbd0"));
    }

    private void report(int n, AttachedClient... clients) {
        catalog.ask(new Query.ReportClients(server(n), 1, List.of(clients)));
    }

    @Test
    void ownersAreNotRecordedWhileAnUpgradeCanBeRolledBack() {
        beforeFinalization();

        refused(ErrorCode.WRONG_VERSION, byWeb(1, "nbd0"));
    }
}
