package io.ashlar.dataplane.server.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.api.Notice;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class NoticesTest {
    private final Notices notices = new Notices();
    private final Notices.Topic servers = notices.topic(Notice::servers);

    private void hear(boolean work, long number) {
        notices.heard(Optional.of(new Notice(work, number, 0)));
    }

    private boolean asks() {
        AtomicBoolean asked = new AtomicBoolean();
        servers.ifChanged(() -> asked.compareAndSet(false, true));
        return asked.get();
    }

    @Test
    void aServerAsksOnceForEachChange() {
        hear(false, 1);
        assertTrue(asks());
        assertFalse(asks());
        assertFalse(notices.work());
        hear(false, 2);
        assertTrue(asks());
    }

    @Test
    void aServerAsksAlwaysWhenALeaderGivesNoNotices() {
        hear(false, 1);
        notices.heard(Optional.empty());
        assertTrue(asks());
        assertTrue(asks());
        assertTrue(notices.work());
    }

    @Test
    void repeatsAFailedOrOutdatedQuery() {
        hear(false, 1);
        servers.ifChanged(() -> false);
        assertTrue(asks());
        hear(false, 2);
        servers.ifChanged(() -> {
            hear(false, 3);
            return true;
        });
        assertTrue(asks());
    }

    @Test
    void newWorkTriggersItsTaskOnce() {
        AtomicInteger woken = new AtomicInteger();
        hear(false, 1);
        notices.onChange(Notice::work, woken::incrementAndGet);
        hear(true, 1);
        hear(true, 2);
        assertEquals(1, woken.get());
    }
}
