package io.ashlar.dataplane.nvme.protocol;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/** Executes the commands of an admin queue, for an I/O controller or a discovery controller. */
public final class AdminCommands {

    /** Sends completions to the host. */
    public interface Completer {
        void complete(int commandId, Completion completion);
    }

    /** What depends on the kind of controller. */
    public interface Subsystem {

        /** The host has enabled the controller. {@link #ready} must follow. */
        void enabled();

        /** The host has reset the controller or shut it down. */
        void stopped();

        /**
         * The host shuts the controller down. Passes to {@code reply} whether its writes are
         * durable. {@link #stopped} follows.
         */
        default void flush(Consumer<Boolean> reply) {
            reply.accept(true);
        }

        /**
         * The host cannot have lost writes before it connected. Returns whether that is accepted.
         */
        default boolean declareNewDevice() {
            return false;
        }

        /** Returns the data structure of an Identify command, or empty if it is not supported. */
        Optional<byte[]> identify(int structure, long namespace);

        /** Passes to {@code reply} whether {@link #identify} has the namespace's current size. */
        default void checkSize(Consumer<Boolean> reply) {
            reply.accept(true);
        }

        /** Returns how many I/O queues the host may connect. */
        int ioQueueCount();

        /** Grants up to {@code wanted} I/O queues; empty if it is too late to ask. */
        OptionalInt allocateIoQueues(int wanted);

        /** Passes a log page to {@code reply}, or empty if it is not supported. */
        void log(LogRequest request, Consumer<Optional<byte[]>> reply);
    }

    /**
     * A request for a log page.
     *
     * @param specific the log-specific field (LSP)
     * @param fromStart whether the host reads from the start of the page
     */
    public record LogRequest(int page, int specific, boolean fromStart) {}

    private static final int GET_LOG_PAGE = 0x02;
    private static final int IDENTIFY = 0x06;
    private static final int ABORT = 0x08;
    private static final int SET_FEATURES = 0x09;
    private static final int GET_FEATURES = 0x0a;
    private static final int EVENT_REQUEST = 0x0c;
    private static final int KEEP_ALIVE = 0x18;

    static final List<Integer> SUPPORTED =
            List.of(
                    GET_LOG_PAGE,
                    IDENTIFY,
                    ABORT,
                    SET_FEATURES,
                    GET_FEATURES,
                    EVENT_REQUEST,
                    KEEP_ALIVE);

    private static final Completion NOT_ABORTED = Completion.ofResult(1);

    private final Subsystem subsystem;
    private final Completer completer;
    private final Properties properties;
    private final AsyncEvents events;
    private final Features features;

    /** Creates the state of a disabled controller. */
    public AdminCommands(Subsystem subsystem, Completer completer, Duration keepAlive) {
        this.subsystem = subsystem;
        this.completer = completer;
        this.properties = new Properties(subsystem);
        this.events = new AsyncEvents(completer);
        this.features = new Features(subsystem, events, keepAlive);
    }

    public AsyncEvents events() {
        return events;
    }

    /** Returns the keep-alive timeout that the host has set; zero for none. */
    public Duration keepAlive() {
        return features.keepAlive();
    }

    /** Returns whether the host has enabled retry delays (ACRE). */
    public boolean retryDelays() {
        return features.retryDelays();
    }

    /** Makes the enabled controller accept commands. */
    public void ready() {
        properties.ready();
    }

    public boolean isReady() {
        return properties.isReady();
    }

    /** Executes a command. Only event requests, log pages and Identify may complete later. */
    public void execute(Command command) {
        Status status = command.validate();
        if (status != Status.SUCCESS) {
            complete(command, Completion.of(status));
        } else if (command.isFabrics()) {
            complete(command, properties.execute(command));
        } else if (command.opcode() == KEEP_ALIVE) {
            complete(command, Completion.OK);
        } else if (!isReady()) {
            complete(command, Completion.of(Status.COMMAND_SEQUENCE_ERROR));
        } else {
            switch (command.opcode()) {
                case EVENT_REQUEST -> events.requested(command.id());
                case GET_LOG_PAGE -> getLogPage(command);
                case IDENTIFY -> identify(command);
                case GET_FEATURES -> complete(command, features.get(command));
                case SET_FEATURES -> complete(command, features.set(command));
                case ABORT -> complete(command, NOT_ABORTED);
                default -> complete(command, Completion.of(Status.INVALID_OPCODE));
            }
        }
    }

    private void complete(Command command, Completion completion) {
        completer.complete(command.id(), completion);
    }

    private void identify(Command command) {
        int structure = command.bits(10, 0, 8);
        if (Identify.describesNamespace(structure)
                && command.namespace() != Capabilities.NAMESPACE_ID) {
            complete(command, Completion.of(Status.INVALID_NAMESPACE));
        } else if (structure == Identify.NAMESPACE) {
            subsystem.checkSize(current ->
                    complete(
                            command,
                            current
                                    ? identified(command, structure)
                                    : Completion.of(Status.ANA_INACCESSIBLE)));
        } else {
            complete(command, identified(command, structure));
        }
    }

    private Completion identified(Command command, int structure) {
        return subsystem
                .identify(structure, command.namespace())
                .map(data -> command.read(data, 0, Identify.BYTES))
                .orElseGet(() -> Completion.of(Status.INVALID_FIELD));
    }

    private void getLogPage(Command command) {
        long dwords = ((long) command.bits(11, 0, 16) << 16 | command.bits(10, 16, 16)) + 1;
        long length = dwords * Integer.BYTES;
        long offset = command.qword(12);
        if (length > Capabilities.LOG_BYTES || offset < 0 || offset % Integer.BYTES != 0) {
            complete(command, Completion.of(Status.INVALID_FIELD));
            return;
        }
        subsystem.log(
                new LogRequest(command.bits(10, 0, 8), command.bits(10, 8, 7), offset == 0),
                page -> complete(command, part(command, page, offset, (int) length)));
    }

    private static Completion part(
            Command command, Optional<byte[]> page, long offset, int length) {
        if (page.isEmpty()) {
            return Completion.of(Status.INVALID_LOG_PAGE);
        }
        // A page can shrink between two commands, so the part beyond its end reads as zeros.
        return command.read(page.get(), (int) Math.min(offset, page.get().length), length);
    }
}
