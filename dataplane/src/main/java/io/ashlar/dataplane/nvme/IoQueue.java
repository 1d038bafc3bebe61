package io.ashlar.dataplane.nvme;

import io.ashlar.dataplane.front.BytePool;
import io.ashlar.dataplane.front.ConnectionFlow;
import io.ashlar.dataplane.front.FairShare;
import io.ashlar.dataplane.front.StallDetector;
import io.ashlar.dataplane.front.Window;
import io.ashlar.dataplane.loop.Hangup;
import io.ashlar.dataplane.nvme.protocol.Command;
import io.ashlar.dataplane.nvme.protocol.Completion;
import io.ashlar.dataplane.nvme.protocol.IoCommands;
import io.ashlar.dataplane.nvme.protocol.IoRequest;
import io.ashlar.dataplane.nvme.protocol.NamespaceInfo;
import io.ashlar.dataplane.nvme.protocol.Pdu;
import io.ashlar.dataplane.nvme.protocol.Status;
import io.ashlar.dataplane.volume.AttachedVolume;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Runs an I/O queue of a controller. Runs on the volume's loop. A command passes through up to four
 * stages:
 *
 * <ol>
 *   <li>It is parked until it fits into the connection's {@link Window}.
 *   <li>If its data was not in its capsule, it waits for the host to answer an R2T.
 *   <li>It is deferred while the volume has its {@link FairShare} of requests in flight.
 *   <li>It is in flight at the volume.
 * </ol>
 *
 * <p>The socket is not read while a command is parked, unless requested data is outstanding. That
 * data may free the window, and may arrive behind further commands.
 */
final class IoQueue implements HostConnection.Phase, ConnectionFlow.Requests, BytePool.Holder {

    private static final IoRequest NO_MEMORY =
            new IoRequest.Answered(Completion.of(Status.INTERNAL_PATH_ERROR));

    private final HostConnection connection;
    private final PathAttachment path;
    private final IoCommands parser;
    private final NvmeMetrics metrics;
    private final Runnable onTraffic;
    private final Consumer<IoQueue> onClose;
    private final ConnectionFlow flow;
    private final Window window;
    private final FairShare share;
    private final ParkedCommands parked;
    private final Map<Integer, IoCommand> receiving = new HashMap<>();
    private final ArrayDeque<IoCommand> deferred = new ArrayDeque<>();
    private final Set<IoCommand> inFlight = new HashSet<>();
    private final StallDetector incoming = new StallDetector();
    private long checkedBytes;

    /** The resends that wait for the bytes of the suspended window to return to the budget. */
    private final List<Runnable> resends = new ArrayList<>();

    private boolean throttled;
    private boolean pumping;

    IoQueue(
            HostConnection connection,
            PathAttachment path,
            NamespaceInfo namespace,
            TargetContext context,
            Runnable onTraffic,
            Consumer<IoQueue> onClose) {
        this.connection = connection;
        this.path = path;
        this.parser = new IoCommands(namespace);
        this.metrics = context.metrics();
        this.onTraffic = onTraffic;
        this.onClose = onClose;
        this.flow =
                new ConnectionFlow(
                        connection.channel(),
                        path.name(),
                        connection.address(),
                        context.resources(),
                        this);
        this.window = flow.window();
        this.share = flow.share();
        this.parked = new ParkedCommands(window.pool().budget());
        window.pool().enter(this);
    }

    @Override
    public void received() {
        onTraffic.run();
        flow.received();
    }

    @Override
    public void mayFlush() {
        flow.readComplete();
    }

    @Override
    public boolean isSending() {
        return !flow.outbox().isEmpty();
    }

    @Override
    public void pump() {
        if (pumping || connection.isClosed()) {
            return;
        }
        pumping = true;
        resendIfResumed();
        boolean more = true;
        while (more && !connection.isClosed()) {
            more = submitDeferred() || admitParked() || readNext();
        }
        pumping = false;
        if (!connection.isClosed()) {
            flow.reading(wantsInput());
            flow.watchForStalls();
        }
    }

    private boolean wantsInput() {
        return parked.isEmpty() || !receiving.isEmpty();
    }

    private boolean readNext() {
        Optional<Pdu> pdu = wantsInput() ? connection.next() : Optional.empty();
        if (pdu.isEmpty()) {
            return false;
        }
        if (pdu.get() instanceof Command command) {
            park(command);
        } else if (pdu.get() instanceof Pdu.Transferred(int tag, boolean intact)) {
            transferred(Objects.requireNonNull(receiving.remove(tag)), intact);
        }
        return true;
    }

    private void park(Command command) {
        IoRequest request =
                connection
                        .intercept(command)
                        .<IoRequest>map(IoRequest.Answered::new)
                        .orElseGet(() -> parser.parse(command));
        if (connection.authentication().failed()) {
            if (!isSending() && request instanceof IoRequest.Answered(Completion failure)) {
                connection.complete(command.id(), failure);
            }
            connection.dropWhenSent("the host failed to authenticate again");
        } else if (!parked.offer(new IoCommand(command.id(), request, command.data()))) {
            parked.offer(new IoCommand(command.id(), NO_MEMORY, command.data()));
        }
    }

    private boolean admitParked() {
        if (parked.isEmpty()) {
            return false;
        }
        if (throttled && !window.resuming()) {
            window.leave(); // do not block the pool's queue while throttled
            return false;
        }
        IoCommand command = parked.first();
        if (!window.take(command.cost(), window.suspended() && waitsForWrites(command))) {
            return false;
        }
        parked.removeFirst();
        if (command.request() instanceof IoRequest.Answered(Completion completion)) {
            refuse(command, completion);
        } else if (command.lacksData()) {
            requestData(command);
        } else {
            deferred.add(command);
        }
        return true;
    }

    /** Whether a command is a write, or would be deferred until earlier writes complete. */
    private boolean waitsForWrites(IoCommand command) {
        return command.request() instanceof IoRequest.Write
                || !deferred.isEmpty()
                || !share.admits(command.dataBytes());
    }

    private void requestData(IoCommand command) {
        byte[] data = command.allocateData();
        int tag = connection.queue().expect(command.id(), data);
        if (receiving.isEmpty()) {
            incoming.restart();
        }
        receiving.put(tag, command);
        byte[] request = connection.queue().readyToTransfer(command.id(), tag, data.length);
        flow.outbox().add(request, 0, request.length);
        flow.flushSoon();
    }

    private void transferred(IoCommand command, boolean intact) {
        if (intact) {
            deferred.add(command);
        } else {
            refuse(command, Completion.of(Status.TRANSIENT_TRANSPORT_ERROR));
        }
    }

    /** Also runs while throttled, because deferred commands hold bytes that others may need. */
    private boolean submitDeferred() {
        if (deferred.isEmpty() || !share.admits(deferred.element().dataBytes())) {
            return false;
        }
        IoCommand command = deferred.remove();
        Optional<AttachedVolume> volume = path.volume();
        if (volume.isEmpty()) {
            send(command, Completion.of(Status.ANA_INACCESSIBLE));
            return true;
        }
        long now = System.nanoTime();
        share.begun(command.dataBytes(), now);
        inFlight.add(command);
        command.submit(volume.get(), parser, now, completion -> executed(command, completion));
        return true;
    }

    private void executed(IoCommand command, Completion completion) {
        if (!inFlight.remove(command)) {
            return; // it was failed when the path became inaccessible
        }
        if (connection.isClosed()) {
            window.give(command.cost());
            return;
        }
        long now = System.nanoTime();
        share.ended(command.dataBytes(), command.startNanos(), now);
        if (completion.status() == Status.SUCCESS) {
            long nanos = now - command.startNanos();
            metrics.requests()
                    .done(command.kind(metrics), command.dataBytes(), nanos, flow.metrics());
        } else if (!completion.status().isPathError()) {
            metrics.requests().failed(flow.metrics());
        }
        send(command, completion);
    }

    private void refuse(IoCommand command, Completion completion) {
        if (completion.status() != Status.SUCCESS) {
            metrics.requests().refused();
        }
        send(command, completion);
    }

    private void send(IoCommand command, Completion completion) {
        onTraffic.run();
        List<byte[]> parts = connection.queue().complete(command.id(), completion);
        for (int i = 0; i < parts.size() - 1; i++) {
            flow.outbox().add(parts.get(i), 0, parts.get(i).length);
        }
        flow.outbox().addLast(parts.getLast(), 0, parts.getLast().length, command.cost());
        flow.flushSoon();
    }

    /** Fails the commands in flight, because their attachment has ended. */
    void failPending() {
        for (IoCommand command : List.copyOf(inFlight)) {
            executed(command, Completion.of(Status.ANA_INACCESSIBLE));
        }
        resends.clear();
        whenBudgetAllows(() -> {}); // ends a suspension
    }

    /** Moves the commands' bytes out of the budget, because their writes wait for copies. */
    void writesWait() {
        window.suspend();
    }

    /** Runs a resend once its bytes count against the budget again. */
    void whenBudgetAllows(Runnable resend) {
        resends.add(resend);
        resendIfResumed();
        flow.watchForStalls();
    }

    private void resendIfResumed() {
        if (!resends.isEmpty() && !connection.isClosed() && window.resume()) {
            List<Runnable> ready = List.copyOf(resends);
            resends.clear();
            ready.forEach(Runnable::run);
        }
    }

    /** Admits no command for a time, because the volume has reached its rate limit. */
    void throttleFor(long nanos) {
        flow.throttle(nanos);
    }

    @Override
    public void throttle(boolean on) {
        throttled = on;
    }

    @Override
    public boolean waitsForSpace() {
        return !connection.isClosed() && (!parked.isEmpty() || window.resuming());
    }

    @Override
    public boolean stalled(long nowNanos, long stallNanos) {
        window.retrySuspend(); // this check runs whenever another connection needs the budget
        incoming.moved(connection.receivedBytes() - checkedBytes);
        checkedBytes = connection.receivedBytes();
        boolean sendsNone = incoming.stalled(!receiving.isEmpty(), nowNanos, stallNanos);
        boolean readsNone = flow.outbox().stalled(nowNanos, stallNanos);
        return sendsNone || readsNone;
    }

    @Override
    public void dropStalled() {
        connection.drop("the host is stalled and holds buffer space that other clients need");
    }

    /** Returns whether no command is in flight at the volume. */
    boolean isIdle() {
        return inFlight.isEmpty();
    }

    boolean closedByHost() {
        return Hangup.of(connection.channel());
    }

    void close() {
        connection.close();
    }

    @Override
    public void closed() {
        parked.clear();
        receiving.values().forEach(command -> window.give(command.cost()));
        receiving.clear();
        deferred.forEach(command -> window.give(command.cost()));
        deferred.clear();
        window.leave();
        window.pool().leave(this);
        flow.outbox().clear();
        share.close();
        onClose.accept(this);
        flow.close();
    }
}
