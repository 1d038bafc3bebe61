package io.ashlar.dataplane.server.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.nbd.NbdServer;
import io.ashlar.dataplane.server.ScriptedClient;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AttachedClient;
import io.ashlar.metadata.model.Holder;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClientReportsTest {

    private static final long SECOND = 1_000_000_000L;
    private static final VolumeId VOLUME = new VolumeId(7);
    private static final ServerId SERVER = new ServerId("s1");

    private final List<NbdServer.Attachment> connections = new ArrayList<>();
    private final List<Query.ReportClients> sent = new ArrayList<>();
    private final ClientReports reports =
            new ClientReports(
                    new Holder(SERVER, 1),
                    ScriptedClient.NONE
                            .answer(Query.ReportClients.class, _ -> new Answer.Done())
                            .before(Query.ReportClients.class, sent::add),
                    () -> connections,
                    List::of);

    @Test
    void theConnectionsOfOneMachineAreOneClient() {
        for (int port : new int[] {1000, 1001}) {
            connections.add(
                    new NbdServer.Attachment(
                            VOLUME, InetSocketAddress.createUnresolved("10.0.0.9", port), false));
        }
        reports.poll(0);
        assertEquals(
                List.of(new AttachedClient(VOLUME, SERVER, "nbd", "10.0.0.9", false)),
                sent.getLast().clients());
    }

    @Test
    void anUnchangedListIsRepeatedOnlyForANewLeader() {
        reports.poll(0);
        reports.poll(9 * SECOND);
        assertEquals(1, sent.size());
        reports.poll(10 * SECOND);
        connections.add(
                new NbdServer.Attachment(VOLUME, UnixDomainSocketAddress.of("/run/nbd"), false));
        reports.poll(11 * SECOND);
        assertEquals(
                List.of(0, 0, 1), sent.stream().map(report -> report.clients().size()).toList());
    }
}
