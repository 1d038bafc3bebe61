package io.ashlar.dataplane.nvme;

import io.ashlar.dataplane.front.Timeout;
import io.ashlar.dataplane.nvme.protocol.AdminCommands;
import io.ashlar.dataplane.nvme.protocol.AsyncEvents;
import io.ashlar.dataplane.nvme.protocol.Connect;
import io.ashlar.dataplane.nvme.protocol.DiscoveryLog;
import io.ashlar.dataplane.nvme.protocol.Identify;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Lists the paths to the subsystems that are published to one host. While the host stays connected,
 * the controller polls for changes and announces them. Runs on its connection's loop.
 */
final class DiscoveryController implements AdminCommands.Subsystem {

    /** Hosts do not require the ids of discovery controllers to be unique. */
    static final int ID = 1;

    /** The keep-alive timeout of a host that sets none, as the specification recommends. */
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(2);

    private final HostConnection connection;
    private final String hostNqn;
    private final TargetContext context;
    private final AdminCommands commands;
    private final AdminQueue queue;
    private final DiscoveryLog log = new DiscoveryLog();
    private final Timeout poll = new Timeout();

    DiscoveryController(HostConnection connection, Connect connect, TargetContext context) {
        this.connection = connection;
        this.hostNqn = connect.hostNqn();
        this.context = context;
        Duration keepAlive = connect.keepAlive().isZero() ? IDLE_TIMEOUT : connect.keepAlive();
        this.commands = new AdminCommands(this, connection::complete, keepAlive);
        this.queue = new AdminQueue(connection, commands, this::closed);
    }

    /** Takes over the connection. */
    void start(List<SubsystemDirectory.Port> ports) {
        context.discoveries().enter(connection.channel());
        update(ports);
        pollLater();
        queue.start();
    }

    private void pollLater() {
        if (!connection.isClosed()) {
            poll.start(loop(), context.limits().discoveryPoll(), this::poll);
        }
    }

    private void poll() {
        if (commands.events().isEnabled(AsyncEvents.Event.DISCOVERY_CHANGED)) {
            refresh(this::pollLater);
        } else {
            pollLater();
        }
    }

    private void closed() {
        poll.cancel();
        context.discoveries().leave(connection.channel());
    }

    /** Reads the log again. If the metadata group does not answer, the log stays as it is. */
    private void refresh(Runnable then) {
        Consumer<List<SubsystemDirectory.Port>> found =
                ports -> {
                    update(ports);
                    then.run();
                };
        context.directory().discover(hostNqn, LoopReplies.on(loop(), found, (_, _) -> then.run()));
    }

    private void update(List<SubsystemDirectory.Port> ports) {
        if (log.update(ports.stream().map(DiscoveryController::entry).toList())) {
            commands.events().raise(AsyncEvents.Event.DISCOVERY_CHANGED);
        }
    }

    private static DiscoveryLog.Entry entry(SubsystemDirectory.Port port) {
        return new DiscoveryLog.Entry(port.subsystem(), port.address(), port.slot() + 1);
    }

    private EventLoop loop() {
        return connection.channel().eventLoop();
    }

    @Override
    public void enabled() {
        commands.ready();
    }

    @Override
    public void stopped() {
        poll.cancel();
    }

    @Override
    public Optional<byte[]> identify(int structure, long namespace) {
        return Identify.ofDiscovery(structure, ID);
    }

    @Override
    public void log(AdminCommands.LogRequest request, Consumer<Optional<byte[]>> reply) {
        if (request.page() != DiscoveryLog.PAGE) {
            reply.accept(Optional.empty());
        } else if (!request.fromStart()) {
            reply.accept(Optional.of(log.page()));
        } else {
            // A host that reads just after a publication must find it.
            queue.pause();
            refresh(() -> {
                reply.accept(Optional.of(log.page()));
                queue.resume();
            });
        }
    }
}
