package io.ashlar.ops.host.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.AttachedClient;
import io.ashlar.ops.cli.OnFakeSite;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The clients in {@code volume list} and {@code volume show}. */
class AttachedClientsTest extends OnFakeSite {

    private void attach(String server, String protocol, String client) {
        AttachedClient attached =
                new AttachedClient(
                        site.view("db").volume().id(),
                        new ServerId(server),
                        protocol,
                        client,
                        false);
        site.change(server, fake -> fake.clients.add(attached));
    }

    @Test
    void twoMachinesThatWriteToOneVolumeAreBothListed() throws IOException {
        create("db", 3);
        assertEquals("[]", json("-o json volume list").at("/volumes/0/clients").toString());
        attach("server-1", "nbd", "10.0.0.7");
        assertContains(ashlar("volume list"), "10.0.0.7");
        attach("server-2", "nbd", "local");
        assertContains(ashlar("volume list"), "2 clients");
        assertContains(
                ashlar("volume show db"), "attached clients", "10.0.0.7", "server-2 (local)");
        site.stop("server-2");
        assertEquals(1, json("-o json volume show db").get("clients").size());
    }

    @Test
    void thePathsOfAHostAreOneClient() throws IOException {
        create("db", 3);
        attach("server-1", "nvme", "nqn.2027-01.example:host");
        attach("server-3", "nvme", "nqn.2027-01.example:host");
        assertEquals(
                "[\"server-1\",\"server-3\"]",
                json("-o json volume show db").at("/clients/0/servers").toString());
    }

    @Test
    void aServerThatReportsNoClientsMakesAnEmptyListUnknown() throws IOException {
        create("db", 3);
        site.server("server-1").outdated = true;
        site.start("server-1");
        assertFalse(json("-o json volume list").at("/volumes/0/clients").isArray());
    }
}
