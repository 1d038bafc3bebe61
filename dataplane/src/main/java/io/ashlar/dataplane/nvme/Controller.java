package io.ashlar.dataplane.nvme;

import io.ashlar.common.id.PublicationNqn;
import io.ashlar.dataplane.front.Timeout;
import io.ashlar.dataplane.loop.Hangup;
import io.ashlar.dataplane.nvme.protocol.AdminCommands;
import io.ashlar.dataplane.nvme.protocol.AnaState;
import io.ashlar.dataplane.nvme.protocol.Connect;
import io.ashlar.dataplane.nvme.protocol.ControllerLogs;
import io.ashlar.dataplane.nvme.protocol.Identify;
import io.ashlar.dataplane.nvme.protocol.NamespaceInfo;
import io.ashlar.dataplane.volume.ExportInfo;
import io.netty.channel.EventLoop;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One path from a host to a volume: an admin queue, an I/O queue, and the attachment behind them.
 * It ends when either connection closes. Runs on the volume's loop, except where noted.
 */
final class Controller implements AdminCommands.Subsystem, PathAttachment.Listener {

    private final int id;
    private final HostConnection admin;
    private final Connect connect;
    private final TargetContext context;
    private final EventLoop loop;
    private final AdminCommands commands;
    private final AdminQueue adminQueue;
    private final ControllerLogs logs;
    private final PathAttachment path;
    private final Timeout challenge = new Timeout();
    private final Timeout shutdown = new Timeout();
    private NamespaceInfo namespace;
    private Optional<IoQueue> io = Optional.empty();
    private boolean started;
    private boolean closed;

    Controller(
            int id,
            HostConnection admin,
            Connect connect,
            PublicationNqn subsystem,
            SubsystemDirectory.Namespace attached,
            TargetContext context) {
        ExportInfo info = attached.volume().info();
        this.id = id;
        this.admin = admin;
        this.connect = connect;
        this.context = context;
        this.loop = attached.volume().loop();
        this.namespace =
                new NamespaceInfo(
                        subsystem,
                        info.sizeBytes(),
                        attached.blockBytes(),
                        info.readOnly() || subsystem.base().snapshot().isPresent());
        this.commands = new AdminCommands(this, admin::complete, connect.keepAlive());
        this.adminQueue = new AdminQueue(admin, commands, this::close);
        this.logs = new ControllerLogs(commands.events());
        this.path = new PathAttachment(attached.volume(), subsystem, connect, context, this);
    }

    /** Thread-safe. */
    int id() {
        return id;
    }

    /** Thread-safe. */
    EventLoop loop() {
        return loop;
    }

    /** Returns whether a Connect command comes from this controller's host. Thread-safe. */
    boolean belongsTo(Connect other) {
        return connect.hostNqn().equals(other.hostNqn()) && connect.hostId().equals(other.hostId());
    }

    /** Takes over the admin connection, once the host has authenticated. */
    void start() {
        started = true;
        adminQueue.start();
    }

    boolean isStarted() {
        return started;
    }

    boolean acceptsIoQueue() {
        return !closed && commands.isReady() && io.isEmpty();
    }

    /** Takes over the connection of the I/O queue, once the host has authenticated on it. */
    void startIoQueue(HostConnection connection) {
        if (!acceptsIoQueue()) {
            connection.drop("its controller has ended, or has an I/O queue already");
            return;
        }
        if (commands.retryDelays()) {
            connection.queue().stateRetryDelays();
        }
        IoQueue queue =
                new IoQueue(
                        connection,
                        path,
                        namespace,
                        context,
                        adminQueue::markActive,
                        this::ioClosed);
        io = Optional.of(queue);
        connection.enter(queue);
    }

    /**
     * A host closes its I/O queue before it shuts a controller down. The admin queue therefore
     * stays open for a moment, but the controller has already detached.
     */
    private void ioClosed() {
        stopped();
        if (!closed) {
            shutdown.start(loop, context.limits().challengeTime(), admin::close);
        }
    }

    @Override
    public void enabled() {
        path.arrive();
    }

    @Override
    public void stopped() {
        path.close();
        io.ifPresent(IoQueue::close);
    }

    @Override
    public Optional<byte[]> identify(int structure, long namespaceId) {
        return Identify.of(structure, namespaceId, id, namespace);
    }

    @Override
    public void log(AdminCommands.LogRequest request, Consumer<Optional<byte[]>> reply) {
        reply.accept(logs.read(request));
    }

    @Override
    public void arrived() {
        commands.ready();
    }

    @Override
    public void changed(AnaState state, long sizeBytes) {
        logs.state(state);
        if (sizeBytes > namespace.sizeBytes()) {
            namespace =
                    new NamespaceInfo(
                            namespace.subsystem(),
                            sizeBytes,
                            namespace.blockBytes(),
                            namespace.readOnly());
            logs.namespaceChanged();
        }
        if (state == AnaState.INACCESSIBLE) {
            io.ifPresent(IoQueue::failPending);
        }
    }

    @Override
    public void challenge(Runnable answered) {
        context.metrics().challenges().mark();
        if (!challenge.running()) {
            challenge.start(
                    loop,
                    context.limits().challengeTime(),
                    () -> end("the host did not confirm that it still uses this path"));
        }
        commands.events()
                .challenge(() -> {
                    if (!path.isClosed()) {
                        challenge.cancel();
                        answered.run();
                    }
                });
    }

    @Override
    public Optional<IoQueue> ioQueue() {
        return io;
    }

    @Override
    public void checkHost() {
        if (Hangup.of(admin.channel())) {
            close();
        } else {
            io.filter(IoQueue::closedByHost).ifPresent(IoQueue::close);
        }
    }

    @Override
    public void end(String why) {
        admin.drop(why);
    }

    /** Closes both connections, and detaches from the volume. */
    void close() {
        if (!closed) {
            closed = true;
            challenge.cancel();
            shutdown.cancel();
            context.controllers().remove(connect.subsystemNqn(), id);
            stopped();
            admin.closeWhenSent();
        }
    }
}
