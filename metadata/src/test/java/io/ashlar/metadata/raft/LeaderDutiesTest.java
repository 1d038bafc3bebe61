package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The leader sees the same fact on many polls, but logs it only once. */
class LeaderDutiesTest {

    private static ServerRow process(long nonce) {
        HostPort address = new HostPort("127.0.0.1", 1);
        return new ServerRow(
                new ServerId("server-2"),
                new UUID(1, 1),
                "zone",
                address,
                address,
                ServerState.ALIVE,
                nonce,
                false);
    }

    @Test
    void logsTheExitOfAProcessOnce() {
        Logger logger = (Logger) LoggerFactory.getLogger(LeaderDuties.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        Level before = logger.getLevel();
        logger.setLevel(Level.INFO);
        logger.addAppender(lines);
        try (LeaderDuties duties =
                new LeaderDuties(
                        PeerConfig.of("m1", "m1@127.0.0.1:1", Path.of("d")),
                        (reason, _) -> {
                            throw new AssertionError(reason);
                        })) {
            for (int poll = 0; poll < 5; poll++) {
                duties.ended(process(7), poll);
            }
            duties.ended(process(8), 9);
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(before);
        }
        String line = "m1: the process of server-2 has ended: its port refuses connections";
        assertEquals(
                List.of(line, line),
                lines.list.stream()
                        .map(ILoggingEvent::getFormattedMessage)
                        .filter(text -> text.contains("server-2"))
                        .toList());
    }
}
