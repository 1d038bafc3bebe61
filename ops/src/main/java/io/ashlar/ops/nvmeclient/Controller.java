package io.ashlar.ops.nvmeclient;

import static io.ashlar.ops.nvmeclient.Fields.require;
import static io.ashlar.ops.nvmeclient.Fields.u16;
import static io.ashlar.ops.nvmeclient.Fields.u8;

import io.ashlar.common.config.HostPort;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * A connected I/O controller with one I/O queue, and its first namespace. Thread-safe.
 *
 * <p>Offsets and lengths are in bytes, and must be multiples of the block size. Any number of
 * commands may be in flight, and the caller must leave their arrays alone until they complete. They
 * have no timeout. If the connection ends, they complete with {@link Status#ABORTED_BY_HOST}; if
 * the target violates the protocol, they complete exceptionally.
 */
public final class Controller implements AutoCloseable {

    private static final int IO_QUEUE = 1;
    private static final int IO_ENTRIES = 128;
    private static final int MAX_BLOCKS = 1 << 16;

    private static final int NUMBER_OF_QUEUES = 0x07;
    private static final int EVENT_CONFIGURATION = 0x0b;
    private static final int NAMESPACE_AND_ANA_NOTICES = (1 << 8) | (1 << 11);
    private static final int NAMESPACE_CHANGED = 0x04_00_02;
    private static final int ANA_CHANGED = 0x0c_03_02;

    private static final int CHANGED_NAMESPACES_LOG = 0x04;
    private static final int ANA_LOG = 0x0c;

    private final Association association;
    private final int anaLogBytes;
    private volatile Namespace namespace;
    private volatile AnaState anaState = AnaState.OPTIMIZED;

    private Controller(Association association, int anaLogBytes, Namespace namespace) {
        this.association = association;
        this.anaLogBytes = anaLogBytes;
        this.namespace = namespace;
    }

    /** Sets up the controller of a new association. */
    static Controller connect(Association association) {
        ByteBuffer identity = association.enable();
        require((identity.getInt(536) & 3) != 0, "the controller does not support SGLs");
        require(u16(identity, 320) != 0, "the controller does not support keep-alive");
        require((u8(identity, 525) & 1) != 0, "a host would never flush this controller");
        boolean reportsAna = (u8(identity, 76) & 8) != 0;
        int anaLogBytes = 16 + 32 * identity.getInt(348) + 4 * identity.getInt(540);
        association.call("Set Features", Command.setFeature(NUMBER_OF_QUEUES, 0));
        association.connectIoQueue(IO_ENTRIES, 16 * identity.getInt(1792) - Command.ENTRY_BYTES);
        association.call(
                "Set Features",
                Command.setFeature(
                        EVENT_CONFIGURATION, identity.getInt(92) & NAMESPACE_AND_ANA_NOTICES));
        int id = association.fetch("Identify", Command.identify(2, 0)).getInt(0);
        require(id != 0, "the subsystem has no namespace");
        UUID uuid = Namespace.uuid(association.fetch("Identify", Command.identify(3, id)));
        Namespace namespace =
                Namespace.decode(id, uuid, association.fetch("Identify", Command.identify(0, id)));
        Controller controller = new Controller(association, anaLogBytes, namespace);
        if (reportsAna) {
            controller.updateAnaState(association.fetch("Get Log Page", controller.anaLog()));
        }
        controller.requestEvent();
        return controller;
    }

    /** Returns the address to which the host has connected. */
    public HostPort address() {
        return association.address();
    }

    /** Returns the controller's id, which is unique within its subsystem. */
    public int id() {
        return association.controllerId();
    }

    /** Returns the namespace. It is identified again only when the controller reports a change. */
    public Namespace namespace() {
        return namespace;
    }

    /** Returns the path's state. It is read again only when the controller reports a change. */
    public AnaState anaState() {
        return anaState;
    }

    /** Returns whether the controller is still connected. */
    public boolean live() {
        return !association.closed();
    }

    /** Fills an array. */
    public CompletableFuture<Status> read(long offset, byte[] into) {
        return submit(Command.read(namespace.id(), first(offset), count(into.length), into));
    }

    /** Writes an array. With {@code fua}, it is durable when the command completes. */
    public CompletableFuture<Status> write(long offset, byte[] data, boolean fua) {
        return submit(Command.write(namespace.id(), first(offset), count(data.length), data, fua));
    }

    /** Makes all completed writes durable. */
    public CompletableFuture<Status> flush() {
        return submit(Command.flush(namespace.id()));
    }

    /** Zeros up to 65,536 blocks. {@code deallocate} allows the target to free their space. */
    public CompletableFuture<Status> writeZeroes(long offset, long length, boolean deallocate) {
        return submit(
                Command.writeZeroes(namespace.id(), first(offset), count(length), deallocate));
    }

    /** Frees the space of a range. */
    public CompletableFuture<Status> deallocate(long offset, long length) {
        int count = Math.toIntExact(namespace.blocks(length));
        return submit(Command.deallocate(namespace.id(), first(offset), count));
    }

    /**
     * Closes the connections, as Linux does with a failed path. The controller sends nothing after
     * this call, in particular no event request.
     */
    @Override
    public void close() {
        association.close();
    }

    private long first(long offset) {
        return namespace.blocks(offset);
    }

    private int count(long length) {
        long count = namespace.blocks(length);
        if (count < 1 || count > MAX_BLOCKS) {
            throw new IllegalArgumentException("a command cannot have " + count + " blocks");
        }
        return (int) count;
    }

    private CompletableFuture<Status> submit(Command command) {
        return association.submit(IO_QUEUE, command);
    }

    /** Like Linux, requests the next event before it reads the log page of this one. */
    private void requestEvent() {
        Command request = Command.asynchronousEventRequest();
        association.whenDone(
                request,
                () -> {
                    requestEvent();
                    int event = (int) request.result & 0xff_ff_07;
                    if (event == ANA_CHANGED) {
                        Command log = anaLog();
                        association.whenDone(
                                log, () -> updateAnaState(Fields.of(log.fromController)));
                    } else if (event == NAMESPACE_CHANGED) {
                        association.whenDone(
                                Command.getLogPage(
                                        CHANGED_NAMESPACES_LOG, Command.ALL_NAMESPACES, 0, 4096),
                                this::identifyAgain);
                    }
                });
    }

    /** Like Linux, keeps the namespace as it is if the path cannot describe it now. */
    private void identifyAgain() {
        Namespace old = namespace;
        Command identify = Command.identify(0, old.id());
        ByteBuffer data = Fields.of(identify.fromController);
        association.whenDone(
                identify,
                Status::isPathError,
                () -> namespace = Namespace.decode(old.id(), old.uuid(), data));
    }

    private Command anaLog() {
        return Command.getLogPage(ANA_LOG, Command.ALL_NAMESPACES, 0, anaLogBytes);
    }

    private void updateAnaState(ByteBuffer log) {
        int at = 16;
        for (int group = 0; group < u16(log, 8); group++) {
            if (log.getInt(at) == namespace.anaGroup()) {
                anaState = AnaState.decode(u8(log, at + 16));
                return;
            }
            at += 32 + 4 * log.getInt(at + 4);
        }
        throw Fields.violation("the ANA log lacks the namespace's group");
    }
}
