package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.catalog;
import static io.ashlar.metadata.catalog.Cluster.register;
import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Command.RegisterServer;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.catalog.rules.LeaderView;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RegistrationRuleTest {

    private static final GroupState ELSEWHERE =
            new GroupState(
                    List.of("m1@10.0.0.1:7101"),
                    "m1",
                    1,
                    Duration.ofSeconds(2),
                    LeaderView.NOTHING);

    private final Catalog catalog = catalog(2);

    private static RegisterServer at(int n, long nonce, String address) {
        RegisterServer r = register(n, nonce);
        return new RegisterServer(
                r.server(),
                r.identity(),
                nonce,
                r.zone(),
                HostPort.parse(address),
                r.nbdAddress(),
                r.devices());
    }

    private Plan plan(GroupState group, RegisterServer command) {
        return Planner.plan(catalog.tables(), group.view(), command);
    }

    private String refusal(GroupState group, RegisterServer command) {
        Plan.Answered plan = assertInstanceOf(Plan.Answered.class, plan(group, command));
        return assertInstanceOf(Answer.Rejected.class, plan.answer()).message();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0:10808", "[::]:10808", "*:10808", "10.0.0.3:0"})
    void refusesAnAddressThatOnlyListens(String address) {
        String message = refusal(ELSEWHERE, at(3, 1, address));
        assertTrue(message.contains("--advertise-peer"), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:10808", "127.1.2.3:1", "[::1]:1", "localhost:1"})
    void refusesLoopbackWhereTheGroupIsElsewhere(String address) {
        String message = refusal(ELSEWHERE, at(3, 1, address));
        assertTrue(message.contains("--peer") && message.contains("10.0.0.1:7101"), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:7101", "localhost:7101", "[::1]:7101"})
    void takesLoopbackWhereTheGroupIsOnItToo(String peer) {
        GroupState here =
                new GroupState(
                        List.of("m1@" + peer), "m1", 1, Duration.ofSeconds(2), LeaderView.NOTHING);
        assertInstanceOf(Plan.Proposed.class, plan(here, at(3, 1, "127.0.0.1:10808")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.3:10808", "storage-3.example:10808", "[fd00::3]:10808"})
    void takesAddressesAndNamesOfTheNetwork(String address) {
        assertInstanceOf(Plan.Proposed.class, plan(ELSEWHERE, at(3, 1, address)));
    }

    @Test
    void refusesTheAddressOfAnotherLivingServer() {
        catalog.submit(at(1, 2, "Storage-1:10808"));
        String message = refusal(ELSEWHERE, at(3, 1, "storage-1:10808"));
        assertTrue(message.contains("server-1") && message.contains("server-3"), message);

        catalog.submit(new Command.ExpireServer(server(1), 2));
        assertInstanceOf(Plan.Proposed.class, plan(ELSEWHERE, at(3, 1, "storage-1:10808")));
    }

    /** Each can register once the other's previous session has expired. */
    @Test
    void twoServersMaySwapTheirAddresses() {
        catalog.submit(at(1, 2, "10.0.0.1:10808"));
        catalog.submit(at(2, 2, "10.0.0.2:10808"));
        Answer.Rejected early =
                assertInstanceOf(Answer.Rejected.class, catalog.submit(at(1, 3, "10.0.0.2:10808")));
        assertEquals(ErrorCode.UNAVAILABLE, early.code());

        catalog.submit(new Command.ExpireServer(server(1), 2));
        catalog.submit(new Command.ExpireServer(server(2), 2));
        assertInstanceOf(Answer.Registered.class, catalog.submit(at(1, 3, "10.0.0.2:10808")));
        assertInstanceOf(Answer.Registered.class, catalog.submit(at(2, 3, "10.0.0.1:10808")));
    }

    @Test
    void aRegisteredServerMayKeepItsAddress() {
        // Registered with a loopback address, which an earlier version allowed.
        assertInstanceOf(Plan.Proposed.class, plan(ELSEWHERE, register(1, 2)));
    }
}
