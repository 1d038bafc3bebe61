package io.ashlar.ops.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Polling;
import io.ashlar.ops.daemon.Lifecycle;
import io.ashlar.ops.systemd.Unit;
import io.ashlar.ops.systemd.UnitState;
import io.ashlar.ops.systemd.Units.Action;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the daemons in the agent's process, with fakes for them and for systemd. */
class MachineUnitsTest {
    private static final UnitState OF_SYSTEMD = new UnitState("active", "systemd", true);

    private final MachineUnits units = new MachineUnits((_, _) -> OF_SYSTEMD, List::of);
    private final AtomicInteger starts = new AtomicInteger();

    @AfterEach
    void stop() {
        units.close();
    }

    private static void serve(Lifecycle lifecycle) {
        lifecycle.ready();
        try {
            Thread.sleep(Duration.ofDays(1));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void await(Unit unit, String state) {
        assertTrue(
                Polling.until(
                        Duration.ofMinutes(1),
                        () -> units.request(Action.SHOW, unit).activeState().equals(state)),
                state);
    }

    @Test
    void otherDaemonsBelongToSystemdAndHaveTheirOwnCheck() {
        units.host(Unit.API, MachineUnitsTest::serve);

        assertEquals(OF_SYSTEMD, units.request(Action.STOP, Unit.RUNNER));
        assertEquals(List.of("runner"), units.mistakes(Unit.RUNNER));
        assertEquals(List.of("agent"), units.mistakes(Unit.API));
    }

    @Test
    void aFailedStartIsRepeated() {
        units.host(
                Unit.API,
                lifecycle -> {
                    if (starts.incrementAndGet() == 1) {
                        throw new StorageException(ErrorCode.IN_USE, "the port is in use");
                    }
                    serve(lifecycle);
                });

        await(Unit.API, "active");
        assertEquals(2, starts.get());
    }

    @Test
    void aSlowStopDelaysOnlyTheNextRunOfThatDaemon() {
        Semaphore closed = new Semaphore(0);
        units.host(Unit.API, MachineUnitsTest::serve);
        units.host(
                Unit.RUNNER,
                lifecycle -> {
                    starts.incrementAndGet();
                    serve(lifecycle);
                    closed.acquireUninterruptibly();
                });
        await(Unit.RUNNER, "active");

        assertEquals("deactivating", units.request(Action.STOP, Unit.RUNNER).activeState());
        assertEquals("activating", units.request(Action.START, Unit.RUNNER).activeState());
        await(Unit.API, "active");
        units.request(Action.STOP, Unit.API);
        await(Unit.API, "inactive");
        assertEquals(1, starts.get());

        closed.release(2);
        await(Unit.RUNNER, "active");
        assertEquals(2, starts.get());
    }
}
