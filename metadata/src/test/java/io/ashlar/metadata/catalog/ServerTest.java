package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.register;
import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Command.RegisterServer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerState;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ServerTest extends CatalogFixture {

    @BeforeEach
    void begin() {
        registerServers(2);
    }

    @Test
    void answersARegistrationWithTheClustersId() {
        assertEquals(new Answer.Registered(Cluster.ID), catalog.submit(register(3, 1)));
        assertEquals(new Answer.Registered(Cluster.ID), catalog.submit(register(3, 1)));
    }

    @Test
    void refusesAnotherMachineUnderATakenName() {
        RegisterServer r = register(1, 5);
        refused(
                ErrorCode.ALREADY_EXISTS,
                "server-1",
                new RegisterServer(
                        r.server(),
                        new UUID(9, 9),
                        5,
                        r.zone(),
                        r.peerAddress(),
                        r.nbdAddress(),
                        r.devices()));
    }

    @Test
    void refusesADeviceOfAnotherServer() {
        RegisterServer r = register(3, 1);
        refused(
                ErrorCode.ALREADY_EXISTS,
                "server-1",
                Cluster.offering(r, register(1, 1).devices()));
    }

    @Test
    void marksADeviceFailedThatItsServerOffersNoMore() {
        RegisterServer r = register(1, 2);
        catalog.submit(Cluster.offering(r, List.of()));
        assertEquals(DeviceState.FAILED, state(1));
        catalog.submit(register(1, 3));
        assertEquals(DeviceState.ONLINE, state(1));
    }

    private DeviceState state(int n) {
        return tables.devices().get(device(n)).map(DeviceRow::state).orElseThrow();
    }

    @Test
    void placesNothingOnAFailedDevice() {
        catalog.submit(new Command.ReportDevice(server(1), device(1), true));
        refused(ErrorCode.UNPLACEABLE, createVolume("db", GIB, 2));
        catalog.submit(new Command.ReportDevice(server(1), device(1), false));
        assertInstanceOf(Answer.Volume.class, catalog.submit(createVolume("db", GIB, 2)));
        refused(ErrorCode.NOT_FOUND, new Command.ReportDevice(server(2), device(1), true));
    }

    @Test
    void anExpiryTouchesTheServersRowOnly() {
        catalog.submit(createVolume("db", GIB, 2));
        List<ExtentRow> extents = tables.extents().rows();
        expire(1);
        assertEquals(extents, tables.extents().rows());
        assertEquals(ServerState.EXPIRED, serverRow(1).state());
    }

    @Test
    void anExpiryOfAnEarlierProcessChangesNothing() {
        catalog.submit(register(1, 2));
        refused(ErrorCode.CONFLICT, new Command.ExpireServer(server(1), 1));
        assertEquals(ServerState.ALIVE, serverRow(1).state());
    }

    @Test
    void tellsAnUnknownProcessToRegister() {
        assertTrue(heard(1, 1).registered());
        assertEquals(false, heard(1, 2).registered());
        assertEquals(false, heard(9, 1).registered());
    }

    private Answer.Heard heard(int n, long nonce) {
        return (Answer.Heard) catalog.ask(new Query.Heartbeat(server(n), nonce, ServerReport.NONE));
    }

    @Test
    void countsServersAndVolumesInItsStatus() {
        catalog.submit(createVolume("db", GIB, 2));
        expire(1);
        Answer.Status status = status();
        assertEquals(Cluster.ID, status.cluster());
        assertEquals(1, status.volumes());
        assertEquals(2, status.servers());
        assertEquals(1, status.serversAlive());
        // There was no write since, so both mirrors are still in the in-sync set.
        assertEquals(1, status.extentsBelowPolicy());
        assertEquals(1, status.volumesDegraded());
    }
}
