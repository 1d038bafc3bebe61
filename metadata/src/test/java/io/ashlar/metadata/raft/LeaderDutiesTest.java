package io.ashlar.metadata.raft;

import static io.ashlar.metadata.catalog.Cluster.liveServer;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.ashlar.metadata.model.ClusterVersion;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LeaderDutiesTest {

    /** The leader sees the same fact on many polls. */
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
                duties.ended(liveServer(2, 7, "zone"), poll);
            }
            duties.ended(liveServer(2, 8, "zone"), 9);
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

    @Test
    void knowsItsOwnFeatureLevelBeforeTheFirstPoll() {
        PeerConfig config = PeerConfig.of("m1", "m1@127.0.0.1:1", Path.of("d"));
        String name = PeerNames.knownTo(config).of(List.of(config.self().address())).getFirst();

        try (LeaderDuties duties = new LeaderDuties(config, (reason, _) -> fail(reason))) {
            assertEquals(
                    Map.of(name, ClusterVersion.LATEST.level()),
                    duties.group(0).observed().levels());
        }
    }
}
