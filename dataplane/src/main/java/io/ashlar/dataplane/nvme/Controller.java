package io.ashlar.dataplane.nvme;

import io.ashlar.common.id.PublicationNqn;
import io.ashlar.dataplane.loop.Hangup;
import io.ashlar.dataplane.loop.Timeout;
import io.ashlar.dataplane.nvme.protocol.AdminCommands;
import io.ashlar.dataplane.nvme.protocol.AnaState;
import io.ashlar.dataplane.nvme.protocol.Connect;
import io.ashlar.dataplane.nvme.protocol.ControllerLogs;
import io.ashlar.dataplane.nvme.protocol.Identify;
import io.ashlar.dataplane.nvme.protocol.NamespaceInfo;
import io.ashlar.dataplane.volume.ExportInfo;
import io.ashlar.dataplane.volume.HostPath;
import io.ashlar.dataplane.volume.Reply;
import io.netty.channel.EventLoop;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/**
 * One path from a host to a volume: an admin queue, I/O queues, and the attachment behind them. It
 * ends when the admin queue closes, or an I/O queue fails. Runs on the volume's loop, except where
 * noted.
 */
final class Controller implements AdminCommands.Subsystem {

    private final int id;
    private final HostConnection admin;
    private final Connect connect;
    private final TargetContext context;
    private final EventLoop loop;
    private final AdminCommands commands;
    private final AdminQueue adminQueue;
    private final ControllerLogs logs;
    private final PathAttachment path;
    private final IoQueues io;
    private final SizeChecks sizeChecks;
    private final LivePath live;
    private final Timeout challenge = new Timeout();
    private final Timeout shutdown = new Timeout();
    private NamespaceInfo namespace;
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
                        attached.uuid(),
                        info.sizeBytes(),
                        attached.blockBytes(),
                        info.readOnly() || subsystem.base().snapshot().isPresent());
        this.io = new IoQueues(context.extraQueues());
        this.commands = new AdminCommands(this, admin::complete, connect.keepAlive());
        this.adminQueue = new AdminQueue(admin, commands, this::close);
        this.logs = new ControllerLogs(commands.events());
        this.sizeChecks = new SizeChecks(loop, context.limits(), logs::namespaceChanged);
        this.live = new LivePath(connect, subsystem);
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

    /** Thread-safe. */
    LivePath live() {
        return live;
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

    /** Returns whether the host has to authenticate on each queue of this controller. */
    boolean authenticates() {
        return admin.proof().authenticates();
    }

    boolean usesTls() {
        return admin.proof().usesTls();
    }

    boolean isStarted() {
        return started;
    }

    @Override
    public int ioQueueCount() {
        return io.count();
    }

    @Override
    public OptionalInt allocateIoQueues(int wanted) {
        return io.allocate(wanted);
    }

    boolean acceptsIoQueue(int queueId) {
        io.closeAbandoned();
        return !closed && !path.isClosed() && commands.isReady() && io.isFree(queueId);
    }

    /** Takes over the connection of an I/O queue, once the host has authenticated on it. */
    void startIoQueue(int queueId, HostConnection connection) {
        if (!acceptsIoQueue(queueId)) {
            connection.drop("its controller has ended, or has this I/O queue already");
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
                        ended -> ioClosed(queueId, ended.isIdle() && !connection.wasDropped()));
        io.add(queueId, queue);
        live.queueOpened(admin.proof());
        connection.enter(queue);
    }

    /**
     * A host may close an idle queue, and connect it again later. Otherwise the controller
     * detaches, so that no abandoned write is resent after a newer one. The admin queue then stays
     * open for a moment, because a host closes its I/O queues before it shuts a controller down.
     */
    private void ioClosed(int queueId, boolean orderly) {
        io.remove(queueId);
        live.queueClosed();
        if (orderly) {
            return;
        }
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
        sizeChecks.close();
        io.close();
    }

    @Override
    public void flush(Consumer<Boolean> reply) {
        io.close(); // first, so that no write is acknowledged after the flush
        path.volume()
                .ifPresentOrElse(
                        volume ->
                                volume.finalFlush(
                                        Reply.of(
                                                _ -> reply.accept(true),
                                                (_, _) -> reply.accept(false))),
                        () -> reply.accept(false));
    }

    @Override
    public boolean declareNewDevice() {
        return path.declareNew();
    }

    @Override
    public void checkSize(Consumer<Boolean> reply) {
        if (namespace.subsystem().base().snapshot().isPresent()) {
            reply.accept(true);
            return;
        }
        sizeChecks.check(
                path.volume(),
                current -> {
                    path.volume().ifPresent(volume -> growTo(volume.info().sizeBytes()));
                    reply.accept(current);
                });
    }

    @Override
    public Optional<byte[]> identify(int structure, long namespaceId) {
        return Identify.of(structure, namespaceId, id, namespace);
    }

    @Override
    public void log(AdminCommands.LogRequest request, Consumer<Optional<byte[]>> reply) {
        reply.accept(logs.read(request));
    }

    /** The first attachment accepts requests. */
    void arrived() {
        commands.ready();
    }

    /** The state of the path or the size of the volume may have changed. */
    void changed(AnaState state, long sizeBytes) {
        logs.state(state);
        live.changed(state);
        growTo(sizeBytes);
        sizeChecks.accessible(state != AnaState.INACCESSIBLE);
        if (state == AnaState.INACCESSIBLE) {
            io.forEach(IoQueue::failPending);
        }
    }

    private void growTo(long sizeBytes) {
        if (sizeBytes > namespace.sizeBytes()) {
            namespace =
                    new NamespaceInfo(
                            namespace.subsystem(),
                            namespace.uuid(),
                            sizeBytes,
                            namespace.blockBytes(),
                            namespace.readOnly());
            logs.namespaceChanged();
        }
    }

    /** See {@link HostPath#challenge}. */
    void challenge(Runnable answered) {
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

    IoQueues ioQueues() {
        return io;
    }

    /** Closes the queues whose connections the host has closed. */
    void checkHost() {
        if (Hangup.of(admin.channel())) {
            close();
        } else {
            io.closeAbandoned();
        }
    }

    /** Ends the controller. */
    void end(String why) {
        admin.drop(why);
    }

    /** Closes all connections, and detaches from the volume. */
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
