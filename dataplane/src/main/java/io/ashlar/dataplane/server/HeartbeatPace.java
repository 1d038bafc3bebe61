package io.ashlar.dataplane.server;

import io.ashlar.metadata.model.ServerReport;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * When a server's next heartbeat is due. One that has nothing to do and nothing new to say rests
 * for as long as the metadata group allows. One thread sends heartbeats, any other looks.
 */
final class HeartbeatPace {
    static final Duration AWAKE = Duration.ofMillis(400);

    private record Rest(ServerReport said, Runnable wake) {}

    private final Supplier<ServerReport> report;
    private final BooleanSupplier busy;
    private final Function<Runnable, Duration> allowed;
    private Optional<ServerReport> said = Optional.empty();
    private volatile Optional<Rest> rest = Optional.empty();

    /**
     * Begins awake.
     *
     * @param allowed see {@code MetadataClient.rest}
     */
    HeartbeatPace(
            Supplier<ServerReport> report,
            BooleanSupplier busy,
            Function<Runnable, Duration> allowed) {
        this.report = report;
        this.busy = busy;
        this.allowed = allowed;
    }

    /** A heartbeat begins; returns what it is to say. */
    ServerReport begin() {
        rest = Optional.empty();
        said = Optional.of(report.get());
        return said.get();
    }

    /** The pause after it, which {@code wake} ends early. */
    Duration pause(Runnable wake) {
        Duration pause = busy.getAsBoolean() ? AWAKE : allowed.apply(wake);
        if (pause.compareTo(AWAKE) <= 0) {
            return AWAKE;
        }
        rest = said.map(last -> new Rest(last, wake));
        return pause;
    }

    /** Ends a rest if the server has work, or news. */
    void look() {
        rest.filter(since -> busy.getAsBoolean() || !since.said().equals(report.get()))
                .ifPresent(ended -> ended.wake().run());
    }
}
