package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.catalog;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.server;
import static io.ashlar.metadata.catalog.Cluster.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ReconnectsTest {

    private static final long NUMBER = 77;

    private final Catalog catalog = catalog(3);

    @Test
    void theAnswerListsTheLiveServersThatAreStillPending() {
        VolumeId volume = view(catalog.submit(createVolume("v", GIB, 3))).volume().id();
        assertEquals(List.of(server(1), server(2), server(3)), awaited());
        catalog.submit(new Command.ExpireServer(server(3), 1));
        say(1, List.of(5L, NUMBER));
        say(2, List.of(5L));
        assertEquals(List.of(server(2)), awaited());
        assertEquals(volume, ask("v", Answer.Reconnect.class).volume());
        Answer.Rejected refused = ask("none", Answer.Rejected.class);
        assertEquals(ErrorCode.NOT_FOUND, refused.code());
    }

    @Test
    void allServersAreToldUntilTheRequestExpires() {
        Reconnects reconnects = new Reconnects();
        VolumeId volume = new VolumeId(4);
        Answer.Reconnect told = new Answer.Reconnect(volume, NUMBER, List.of());
        reconnects.want(new Answer.Reconnect(volume, NUMBER, List.of(new ServerId("s"))), 0);
        reconnects.want(told, seconds(6));
        assertEquals(List.of(told), reconnects.current(seconds(15)));
        assertEquals(List.of(), reconnects.current(seconds(17)));
    }

    @Test
    void theOldestRequestIsDroppedAtTheLimit() {
        Reconnects reconnects = new Reconnects();
        for (int number = 0; number <= Reconnects.MAX_REQUESTS; number++) {
            reconnects.want(new Answer.Reconnect(new VolumeId(4), number, List.of()), 0);
        }
        assertEquals(Reconnects.MAX_REQUESTS, reconnects.current(0).size());
        assertEquals(1, reconnects.current(0).getFirst().number());
    }

    private static long seconds(int seconds) {
        return Duration.ofSeconds(seconds).toNanos();
    }

    private List<ServerId> awaited() {
        return ask("v", Answer.Reconnect.class).awaited();
    }

    private <T> T ask(String volume, Class<T> type) {
        return assertInstanceOf(type, catalog.ask(new Query.WantReconnect(volume, NUMBER)));
    }

    private void say(int server, List<Long> reconnected) {
        ServerReport report =
                new ServerReport(
                        "1",
                        List.of(),
                        List.of(),
                        reconnected,
                        List.of(),
                        0,
                        Set.of(),
                        ServerLoad.NONE);
        catalog.ask(new Query.Heartbeat(server(server), 1, report));
    }
}
