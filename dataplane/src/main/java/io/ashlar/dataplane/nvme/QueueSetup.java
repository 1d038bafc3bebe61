package io.ashlar.dataplane.nvme;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.PublicationNqn;
import io.ashlar.common.psk.TlsIdentity;
import io.ashlar.dataplane.front.LoopChange;
import io.ashlar.dataplane.loop.Timeout;
import io.ashlar.dataplane.nvme.auth.HostProof;
import io.ashlar.dataplane.nvme.auth.TargetHandshake;
import io.ashlar.dataplane.nvme.auth.TlsPolicy;
import io.ashlar.dataplane.nvme.protocol.Command;
import io.ashlar.dataplane.nvme.protocol.Completion;
import io.ashlar.dataplane.nvme.protocol.Connect;
import io.ashlar.dataplane.nvme.protocol.Status;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Reply;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first phase of a connection: Connect and authentication. It creates or finds the queue's
 * controller, and moves the connection to the loop of that controller's volume.
 */
final class QueueSetup implements HostConnection.Phase {

    private static final Logger LOG = LoggerFactory.getLogger(QueueSetup.class);

    /** Setup and admin replies are small, so a host that does not read them ties up little. */
    private static final WriteBufferWaterMark UNSENT = new WriteBufferWaterMark(16 << 10, 32 << 10);

    private final HostConnection connection;
    private final Channel channel;
    private final TargetContext context;
    private final Timeout timeout = new Timeout();
    private final WriteBufferWaterMark ioUnsent;

    /** Whether Connect is being executed. No input is processed meanwhile. */
    private boolean connecting;

    /** Begins the next phase. It is present from Connect until the host has authenticated. */
    private Optional<Runnable> nextPhase = Optional.empty();

    private String hostNqn = "";
    private Runnable onClose = () -> {};
    private Runnable noteDenial = () -> {};
    private boolean finished;

    QueueSetup(HostConnection connection, TargetContext context) {
        this.connection = connection;
        this.channel = connection.channel();
        this.context = context;
        this.ioUnsent = channel.config().getWriteBufferWaterMark();
        channel.config().setWriteBufferWaterMark(UNSENT);
        context.gate().enter(channel);
        startTimeout();
    }

    private void startTimeout() {
        timeout.start(
                channel.eventLoop(),
                context.limits().handshakeTime(),
                () -> connection.drop("TLS, Connect or authentication took too long"));
    }

    @Override
    public void received() {
        while (wantsInput()) {
            if (!(connection.next().orElse(null) instanceof Command command)) {
                break;
            }
            if (nextPhase.isPresent()) {
                authenticate(command);
            } else {
                connect(command);
            }
        }
        if (!finished) {
            connection.reading(wantsInput());
        }
    }

    private boolean wantsInput() {
        return !finished && !connecting && channel.isWritable();
    }

    @Override
    public void mayFlush() {
        if (!finished && !connecting) {
            channel.flush();
            channel.eventLoop().execute(this::resume);
        }
    }

    private void resume() {
        if (channel.eventLoop().inEventLoop()) { // unless the connection has moved meanwhile
            received();
        }
    }

    @Override
    public void closed() {
        if (!connection.authentication().succeeded() && !connection.authentication().rejected()) {
            LOG.warn(
                    "NVMe host {} failed to authenticate: its connection ended first; it may have no secret",
                    hostNqn);
        }
        if (connection.authentication().rejected()) {
            noteDenial.run();
        }
        finish();
        onClose.run();
    }

    private void finish() {
        finished = true;
        timeout.cancel();
        context.gate().leave(channel);
    }

    private void connect(Command command) {
        Optional<Completion> refusal = Connect.refusal(command);
        if (refusal.isPresent()) {
            refuse(command, refusal.get(), "its first command is not a valid Connect");
            return;
        }
        Connect connect = Connect.of(command);
        connecting = true;
        InetAddress source = ((InetSocketAddress) channel.remoteAddress()).getAddress();
        noteDenial =
                () -> context.directory().denied(connect.hostNqn(), source, connect.subsystemNqn());
        Optional<TlsIdentity> identity = connection.tlsKey().map(key -> key.psk().identity());
        if (identity.isPresent()
                && !identity.get().names(connect.hostNqn(), connect.subsystemNqn())) {
            noteDenial.run();
            refuse(
                    command,
                    Completion.of(Status.CONNECT_INVALID_HOST),
                    "the NQNs in Connect differ from those in the TLS identity " + identity.get());
        } else if (identity.isEmpty() && needsTls(connect)) {
            busy(command, "NVMe host " + connect.hostNqn() + " must use TLS");
        } else if (connect.isDiscovery()) {
            discover(command, connect);
        } else if (connect.queueId() == 0) {
            attach(command, connect);
        } else {
            join(command, connect);
        }
    }

    private boolean needsTls(Connect connect) {
        return connect.isDiscovery()
                ? context.secrets().tls() == TlsPolicy.REQUIRED
                : context.secrets().needsTls(connect.hostNqn());
    }

    private void discover(Command command, Connect connect) {
        DiscoveryController controller = new DiscoveryController(connection, connect, context);
        context.directory()
                .discover(
                        connect.hostNqn(),
                        onLoop(
                                ports ->
                                        accept(
                                                command,
                                                connect,
                                                DiscoveryController.ID,
                                                /* required= */ false,
                                                () -> controller.start(ports)),
                                (_, why) -> busy(command, why)));
    }

    private void attach(Command command, Connect connect) {
        Optional<PublicationNqn> subsystem = PublicationNqn.parse(connect.subsystemNqn());
        if (subsystem.isEmpty()) {
            notAttached(command, connect, ErrorCode.NOT_FOUND, "it is not an Ashlar subsystem");
            return;
        }
        context.directory()
                .attach(
                        subsystem.get(),
                        connect.hostNqn(),
                        onLoop(
                                namespace -> attached(command, connect, subsystem.get(), namespace),
                                (code, why) -> notAttached(command, connect, code, why)));
    }

    private void attached(
            Command command,
            Connect connect,
            PublicationNqn subsystem,
            SubsystemDirectory.Namespace namespace) {
        AttachedVolume volume = namespace.volume();
        IntFunction<Controller> create =
                id -> new Controller(id, connection, connect, subsystem, namespace, context);
        moveTo(
                volume.loop(),
                () -> {
                    Optional<Controller> created =
                            context.controllers()
                                    .add(connect.subsystemNqn(), namespace.slot(), create);
                    if (created.isEmpty()) {
                        volume.detach();
                        busy(command, connect.subsystemNqn() + " has too many controllers");
                        return;
                    }
                    Controller controller = created.get();
                    onClose = controller::close;
                    accept(
                            command,
                            connect,
                            controller.id(),
                            namespace.requiresAuthentication(),
                            controller::start);
                },
                volume::detach);
    }

    private void notAttached(Command command, Connect connect, ErrorCode code, String why) {
        String message = connect.hostNqn() + " cannot use " + connect.subsystemNqn() + ": " + why;
        if (code == ErrorCode.NOT_FOUND) {
            refuse(command, Connect.Field.SUBSYSTEM_NQN.invalid(), message);
        } else if (code == ErrorCode.FENCED) {
            noteDenial.run();
            refuse(command, Completion.of(Status.CONNECT_INVALID_HOST), message);
        } else {
            busy(command, message);
        }
    }

    /**
     * Connects an I/O queue. If its controller is gone, the refusal allows a retry: the host would
     * otherwise remove the path for good.
     */
    private void join(Command command, Connect connect) {
        Optional<Controller> found =
                context.controllers().find(connect.subsystemNqn(), connect.controllerId());
        if (found.isEmpty() || !found.get().belongsTo(connect)) {
            busy(command, "this host has no controller " + connect.controllerId());
            return;
        }
        Controller controller = found.get();
        Runnable start =
                () -> {
                    channel.config().setWriteBufferWaterMark(ioUnsent);
                    controller.startIoQueue(connect.queueId(), connection);
                };
        moveTo(
                controller.loop(),
                () -> {
                    if (!controller.acceptsIoQueue(connect.queueId())) {
                        busy(
                                command,
                                "controller " + controller.id() + " cannot accept this I/O queue");
                    } else if (controller.usesTls() && connection.tlsKey().isEmpty()) {
                        busy(command, "the I/O queue must use TLS, as its controller does");
                    } else if (connect.queueId() > controller.ioQueueCount()) {
                        refuse(
                                command,
                                Connect.Field.QUEUE_ID.invalid(),
                                "its I/O queue was not granted");
                    } else {
                        accept(
                                command,
                                connect,
                                controller.id(),
                                controller.authenticates(),
                                start);
                    }
                },
                () -> {});
    }

    /** Runs one of the two callbacks on {@code loop}: {@code gone} if the connection has closed. */
    private void moveTo(EventLoop loop, Runnable arrived, Runnable gone) {
        if (finished) {
            loop.execute(gone);
            return;
        }
        timeout.cancel();
        context.gate().leave(channel); // a channel without a loop would not report its close
        Runnable failed =
                () -> {
                    connection.close();
                    gone.run();
                };
        // Later, so that the current loop has left this connection's handlers when it moves.
        channel.eventLoop()
                .execute(() -> LoopChange.move(channel, loop, () -> moved(arrived, gone), failed));
    }

    private void moved(Runnable arrived, Runnable gone) {
        if (finished) {
            gone.run();
        } else {
            context.gate().enter(channel);
            startTimeout();
            arrived.run();
        }
    }

    /**
     * Completes Connect. With {@code required}, the queue is refused unless it can authenticate.
     */
    private void accept(
            Command command, Connect connect, int controllerId, boolean required, Runnable next) {
        if (finished) {
            return;
        }
        HostProof proof =
                context.secrets()
                        .begin(
                                connect.hostNqn(),
                                connect.subsystemNqn(),
                                connection.tlsKey().map(TargetHandshake.Candidate::key));
        boolean open =
                connect.isDiscovery()
                        || (!required
                                && context.secrets().admitsUnauthenticated(connect.hostNqn()));
        if (!open && !proof.authenticates()) {
            // After a failed authentication, the host would give up the path for good.
            LOG.warn(
                    "NVMe host {} must authenticate, but this server has no secret for it: see 'ashlar host-key list', or add its line to --nvme-secrets",
                    connect.hostNqn());
            busy(command, "this server cannot authenticate the host");
            return;
        }
        hostNqn = connect.hostNqn();
        connection.authenticateWith(proof);
        connection.queue().connected(connect);
        connection.complete(
                command.id(), Connect.accepted(controllerId, proof.exchange().isPresent()));
        connecting = false;
        nextPhase = Optional.of(next);
        leaveIfAuthenticated();
        received();
    }

    private void authenticate(Command command) {
        connection.complete(
                command.id(), connection.authentication().intercept(command).orElseThrow());
        leaveIfAuthenticated();
    }

    private void leaveIfAuthenticated() {
        connection.dropIfRevoked();
        if (connection.authentication().failed()) {
            connection.dropWhenSent("the host failed to authenticate");
        } else if (connection.authentication().succeeded() && !finished) {
            finish();
            nextPhase.orElseThrow().run();
        }
    }

    private void busy(Command command, String why) {
        refuse(command, Completion.of(Status.CONNECT_CONTROLLER_BUSY), why);
    }

    private void refuse(Command command, Completion completion, String why) {
        connection.complete(command.id(), completion);
        connection.dropWhenSent(why);
    }

    private <T> Reply<T> onLoop(Consumer<T> done, BiConsumer<ErrorCode, String> failed) {
        return Reply.of(done, failed).on(channel.eventLoop());
    }
}
