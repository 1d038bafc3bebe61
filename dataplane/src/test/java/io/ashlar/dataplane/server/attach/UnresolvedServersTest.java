package io.ashlar.dataplane.server.attach;

import static io.ashlar.dataplane.TestValues.CLUSTER;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.PublicationNqn;
import io.ashlar.common.id.SubsystemNqn;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.nvme.SubsystemDirectory.Port;
import io.ashlar.dataplane.server.ScriptedClient;
import io.ashlar.dataplane.shard.Placements;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.AuditSummary;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.NvmePort;
import io.ashlar.metadata.model.PublishedSubsystem;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Checks what discovery lists while the names of servers cannot be resolved. */
final class UnresolvedServersTest {

    /** A malformed literal fails to resolve without a query to a name server. */
    private static final String UNRESOLVED = "[unresolved";

    private static final NvmePort NAMED = new NvmePort(new HostPort(UNRESOLVED, 4420), 1);
    private static final NvmePort LITERAL = new NvmePort(new HostPort("10.0.0.2", 4420), 2);

    private final MetadataClient client = ScriptedClient.NONE.answer(Query.class, _ -> published());

    @Test
    void aSubsystemWithoutAResolvedServerIsListedOnThisOne() throws Exception {
        Port other = new Port(nqn(1), LITERAL.address().resolve(), 2, false, OptionalLong.empty());
        HostPort literal = new HostPort("10.0.0.3", 4421);
        assertEquals(List.of(other, own(literal.resolve())), discover(literal));
        assertEquals(
                List.of(other, own(new InetSocketAddress(InetAddress.getLoopbackAddress(), 4421))),
                discover(new HostPort(UNRESOLVED, 4421)));
    }

    private static Port own(InetSocketAddress address) {
        return new Port(nqn(2), address, 3, true, OptionalLong.empty());
    }

    private static PublicationNqn nqn(long volume) {
        return PublicationNqn.of(new SubsystemNqn(CLUSTER, new VolumeId(volume), Optional.empty()));
    }

    private List<Port> discover(HostPort own) throws Exception {
        CompletableFuture<List<Port>> ports = new CompletableFuture<>();
        Placements none = new Placements(List.of());
        new SubsystemCatalog(
                        CLUSTER,
                        client,
                        none,
                        new VolumeOpener(client, none),
                        () -> Optional.of(new NvmePort(own, 3)),
                        List::of,
                        AuditSummary.ofRefusals())
                .discover(
                        "nqn.host",
                        Reply.of(
                                ports::complete,
                                (_, why) -> ports.completeExceptionally(new AssertionError(why))));
        return ports.get(9, TimeUnit.SECONDS);
    }

    private static Answer published() {
        return new Answer.Published(
                List.of(
                        new PublishedSubsystem(nqn(1), List.of(NAMED, LITERAL), false),
                        new PublishedSubsystem(nqn(2), List.of(NAMED), false)));
    }
}
