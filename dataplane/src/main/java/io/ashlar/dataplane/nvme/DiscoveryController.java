package io.ashlar.dataplane.nvme;

import io.ashlar.dataplane.loop.Timeout;
import io.ashlar.dataplane.nvme.protocol.AdminCommands;
import io.ashlar.dataplane.nvme.protocol.AsyncEvents;
import io.ashlar.dataplane.nvme.protocol.Connect;
import io.ashlar.dataplane.nvme.protocol.DiscoveryLog;
import io.ashlar.dataplane.nvme.protocol.Identify;
import io.ashlar.dataplane.volume.Reply;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Lists the paths to the subsystems that are published to one host. While the host stays connected,
 * the controller polls for changes and announces them. That a listed server stops or returns is a
 * change, because the host may have given up the path. Runs on its connection's loop.
 */
final class DiscoveryController implements AdminCommands.Subsystem {

    /** Hosts do not require the ids of discovery controllers to be unique. */
    static final int ID = 1;

    /** The keep-alive timeout of a host that sets none, as the specification recommends. */
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(2);

    /**
     * After how many polls the return of a server is announced again. A host tries to connect once
     * for each event, and a server that has just started may have to refuse it.
     */
    private static final int POLLS_UNTIL_REPEAT = 5;

    private final HostConnection connection;
    private final String hostNqn;
    private final InetAddress hostAddress;
    private final InetAddress ownAddress;
    private final TargetContext context;
    private final AdminCommands commands;
    private final AdminQueue queue;
    private final Timeout poll = new Timeout();
    private List<SubsystemDirectory.Port> ports = List.of();
    private long generation;
    private int pollsUntilRepeat;

    DiscoveryController(HostConnection connection, Connect connect, TargetContext context) {
        this.connection = connection;
        this.hostNqn = connect.hostNqn();
        this.hostAddress = ((InetSocketAddress) connection.address()).getAddress();
        this.ownAddress = ((InetSocketAddress) connection.channel().localAddress()).getAddress();
        this.context = context;
        Duration keepAlive = connect.keepAlive().isZero() ? IDLE_TIMEOUT : connect.keepAlive();
        this.commands = new AdminCommands(this, connection::complete, keepAlive);
        this.queue = new AdminQueue(connection, commands, this::closed);
    }

    /** Takes over the connection. */
    void start(List<SubsystemDirectory.Port> found) {
        context.discoveries().enter(connection.channel());
        update(found);
        pollLater();
        queue.start();
    }

    private void pollLater() {
        if (!connection.isClosed()) {
            poll.start(loop(), context.limits().discoveryPoll(), this::poll);
        }
    }

    private void poll() {
        if (pollsUntilRepeat > 0 && --pollsUntilRepeat == 0) {
            commands.events().raise(AsyncEvents.Event.DISCOVERY_CHANGED);
        }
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
                current -> {
                    update(current);
                    then.run();
                };
        context.directory().discover(hostNqn, Reply.of(found, (_, _) -> then.run()).on(loop()));
    }

    private void update(List<SubsystemDirectory.Port> found) {
        List<SubsystemDirectory.Port> next =
                found.stream()
                        .flatMap(port -> port.seenFrom(hostAddress, ownAddress).stream())
                        .toList();
        generation = context.generations().of(hostNqn, found);
        if (!next.equals(ports)) {
            if (anyReturned(next)) {
                pollsUntilRepeat = POLLS_UNTIL_REPEAT;
            }
            ports = next;
            commands.events().raise(AsyncEvents.Event.DISCOVERY_CHANGED);
        }
    }

    private boolean anyReturned(List<SubsystemDirectory.Port> next) {
        Map<Integer, OptionalLong> before = new HashMap<>();
        ports.forEach(port -> before.put(port.slot(), port.process()));
        return next.stream()
                .filter(port -> port.process().isPresent())
                .anyMatch(port ->
                        !before.getOrDefault(port.slot(), port.process()).equals(port.process()));
    }

    private byte[] page() {
        boolean tls = connection.proof().usesTls() || context.secrets().needsTls(hostNqn);
        return DiscoveryLog.page(
                generation, ports.stream().map(DiscoveryController::entry).toList(), tls);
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
    public int ioQueueCount() {
        return 0;
    }

    @Override
    public OptionalInt allocateIoQueues(int wanted) {
        return OptionalInt.of(0);
    }

    @Override
    public void log(AdminCommands.LogRequest request, Consumer<Optional<byte[]>> reply) {
        if (request.page() != DiscoveryLog.PAGE) {
            reply.accept(Optional.empty());
        } else if (!request.fromStart()) {
            reply.accept(Optional.of(page()));
        } else {
            // A host that reads just after a publication must find it.
            queue.pause();
            refresh(() -> {
                reply.accept(Optional.of(page()));
                queue.resume();
            });
        }
    }
}
