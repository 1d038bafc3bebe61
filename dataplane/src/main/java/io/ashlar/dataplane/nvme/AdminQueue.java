package io.ashlar.dataplane.nvme;

import io.ashlar.dataplane.loop.Timeout;
import io.ashlar.dataplane.nvme.protocol.AdminCommands;
import io.ashlar.dataplane.nvme.protocol.Command;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Connects {@link AdminCommands} to its connection, and ends a controller whose keep-alive timeout
 * has expired. Runs on the connection's loop.
 */
final class AdminQueue implements HostConnection.Phase {

    /** How often a controller without a keep-alive timeout checks whether it has been given one. */
    private static final Duration UNSET_INTERVAL = Duration.ofSeconds(10);

    private static final Duration MIN_KEEP_ALIVE = Duration.ofMillis(100);

    private final HostConnection connection;
    private final AdminCommands commands;
    private final Runnable onClose;
    private final Timeout keepAlive = new Timeout();
    private boolean active;
    private boolean paused;
    private boolean processing;

    AdminQueue(HostConnection connection, AdminCommands commands, Runnable onClose) {
        this.connection = connection;
        this.commands = commands;
        this.onClose = onClose;
    }

    /** Takes over the connection. */
    void start() {
        scheduleCheck();
        connection.enter(this);
    }

    /** Records traffic on any queue of the controller, which counts as a keep-alive. */
    void markActive() {
        active = true;
    }

    /** Executes no further command until {@link #resume}, which bounds the unsent replies. */
    void pause() {
        paused = true;
    }

    void resume() {
        paused = false;
        received();
    }

    private void scheduleCheck() {
        Duration timeout = commands.keepAlive();
        active = timeout.isZero();
        Duration interval =
                timeout.isZero()
                        ? UNSET_INTERVAL
                        : Collections.max(List.of(timeout, MIN_KEEP_ALIVE));
        keepAlive.start(connection.channel().eventLoop(), interval, this::check);
    }

    private void check() {
        if (active) {
            scheduleCheck();
        } else {
            connection.drop("the keep-alive timeout has expired");
        }
    }

    @Override
    public void received() {
        if (processing) {
            return;
        }
        processing = true;
        while (wantsInput() && connection.next().orElse(null) instanceof Command command) {
            execute(command);
        }
        processing = false;
        connection.reading(wantsInput());
    }

    private boolean wantsInput() {
        return !paused && connection.channel().isWritable();
    }

    private void execute(Command command) {
        active = true;
        connection
                .intercept(command)
                .ifPresentOrElse(
                        completion -> connection.complete(command.id(), completion),
                        () -> commands.execute(command));
        if (connection.authentication().failed()) {
            connection.dropWhenSent("the host failed to authenticate again");
        }
    }

    @Override
    public void mayFlush() {
        connection.channel().eventLoop().execute(this::received);
    }

    @Override
    public void closed() {
        keepAlive.cancel();
        onClose.run();
    }
}
