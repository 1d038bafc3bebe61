package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.Opener;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AttachedClient;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

    private Command take(
            String host, int machine, int boot, String device, String guest, boolean migration) {
        Opener opener =
                new Opener(
                        host,
                        new UUID(1, machine),
                        new UUID(machine, boot),
                        device,
                        new UUID(3, ++requests),
                        guest);
        return new Command.TakeVolume(db, opener, migration);
    }

    private Command byWeb(int boot, String device) {
        return take("web", 1, boot, device, "vm", false);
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

        refused(ErrorCode.IN_USE, HELD, take("mail", 2, 1, "nbd0", "vm", false));
        refused(ErrorCode.IN_USE, HELD, take("web", 2, 1, "nbd0", "vm", true));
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
    void onlyTheDestinationOfTheOwnersGuestBecomesASecondOwner() {
        accepted(byWeb(1, "nbd0"));

        refused(ErrorCode.IN_USE, HELD, take("mail", 2, 1, "qemu", "another", true));
        refused(ErrorCode.IN_USE, HELD, take("mail", 2, 1, "qemu", "", true));
        accepted(take("mail", 2, 1, "qemu", "vm", true));
        refused(ErrorCode.IN_USE, HELD, take("news", 3, 1, "qemu", "vm", true));
        refused(ErrorCode.IN_USE, "on machine 'mail'", byWeb(2, "nbd0"));
        assertEquals(List.of("owner:web:nbd0#1", "owner:mail:qemu#2"), grants());
        assertEquals(
                row(db).publications().rows(),
                imported().volumes().require(db).publications().rows());
    }

    @Test
    void theDestinationOfAGuestWithoutAGrantGetsNone() {
        forceLease(db, 1);
        report(2, new AttachedClient(db, server(2), "nbd", "10.0.0.7", false));
        accepted(take("mail", 2, 1, "qemu", "vm", true));

        assertEquals(List.of(), grants());
    }

    private List<String> absentOwners() {
        return ((Answer.Status) catalog.ask(new Query.ShowStatus()))
                .reminders().stream()
                        .filter(problem -> problem.kind().equals(ProblemKind.OWNER_ABSENT.id()))
                        .map(Problem::message)
                        .toList();
    }

    @Test
    void anOwnerThatIsNotConnectedIsAReminderUntilItReturnsOrIsReleased() {
        accepted(byWeb(1, "nbd0"));
        List.of(1, 2, 3).forEach(this::report);
        assertEquals(List.of(), absentOwners());

        now += 60_000;
        assertEquals(
                List.of(
                        "volume 'db' is owned by nbd0 on machine 'web', since 1970-01-01T00:00Z, which is not connected: start that machine, or run 'ashlar release db'"),
                absentOwners());
        report(2, new AttachedClient(db, server(2), "nbd", "10.0.0.7", false));
        assertEquals(List.of(), absentOwners());
        report(2);
        accepted(new Command.UnpublishVolume("db", "owner:web:nbd0", 1));
        assertEquals(List.of(), absentOwners());
    }

    private void markShared() {
        accepted(new Command.SetLabels("db", Map.of("access", "shared"), Set.of()));
    }

    @Test
    void aSharedVolumeGetsNoOwner() {
        markShared();
        accepted(byWeb(1, "nbd0"));

        assertEquals(List.of(), grants());
    }

    @Test
    void theLabelAdmitsNobodyBesideAnExistingOwner() {
        accepted(byWeb(1, "nbd0"));
        markShared();

        refused(ErrorCode.IN_USE, HELD, take("mail", 2, 1, "nbd0", "", false));
    }

    private boolean admits(int server, String address, boolean migration) {
        AttachedClient client = new AttachedClient(db, server(server), "nbd", address, false);
        return catalog.ask(new Query.AdmitClient(client, migration)) instanceof Answer.Done;
    }

    @Test
    void writersWithoutAPublicationComeFromOneMachine() {
        assertTrue(admits(1, "10.0.0.7", false));
        assertFalse(admits(2, "10.0.0.8", false), "before the first server has reported");
        assertTrue(admits(2, "10.0.0.7", false), "a failover");

        now += 3000;
        report(1, new AttachedClient(db, server(1), "nbd", "10.0.0.7", false));
        assertFalse(admits(1, "10.0.0.8", false));
        assertTrue(admits(2, "10.0.0.8", true));
        assertTrue(admits(2, "10.0.0.8", false), "after the migration was announced");
        assertFalse(admits(2, "10.0.0.9", false));
        markShared();
        assertTrue(admits(2, "10.0.0.9", false));
    }

    @Test
    void readersAndTheClientsOfDeadServersKeepNoWriterOut() {
        report(1, new AttachedClient(db, server(1), "nbd", "10.0.0.7", true));
        report(2, new AttachedClient(db, server(2), "nbd", "10.0.0.8", false));
        expire(2);

        assertTrue(admits(3, "10.0.0.9", false));
    }

    @Test
    void aClientThatWasJustAdmittedIsNotFenced() {
        forceLease(db, 1);
        List.of(1, 2, 3).forEach(this::report);
        assertTrue(admits(2, "10.0.0.7", false));

        refused(ErrorCode.CONFLICT, "NBD client at 10.0.0.7", byWeb(1, "nbd0"));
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

        report(2, new AttachedClient(db, server(2), "nbd", "10.0.0.7", false));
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
