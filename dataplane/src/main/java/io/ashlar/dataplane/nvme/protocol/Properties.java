package io.ashlar.dataplane.nvme.protocol;

/** The properties of a controller, which correspond to the registers of a PCIe device. */
final class Properties {

    private static final int GET = 0x04;
    private static final int SET = 0x00;

    private static final int CAPABILITIES_AT = 0x00;
    private static final int VERSION_AT = 0x08;
    private static final int CONFIGURATION_AT = 0x14;
    private static final int STATUS_AT = 0x1c;

    /** MQES, contiguous queues, 30 s to become ready, and the NVM command set. */
    private static final long CAPABILITIES =
            (Capabilities.QUEUE_ENTRIES - 1) | (1L << 16) | (60L << 24) | (1L << 37);

    private static final int ENABLE = 1;
    private static final int SHUTDOWN = 3 << 14;
    private static final int READY = 1;
    private static final int FATAL = 2;
    private static final int SHUTDOWN_OCCURRING = 1 << 2;
    private static final int SHUTDOWN_COMPLETE = 2 << 2;

    private final AdminCommands.Subsystem subsystem;
    private long configuration;
    private int status;
    private boolean over;

    /**
     * Creates the properties of a disabled controller. It is enabled and stopped at most once: a
     * host that has reset or shut down a controller must connect a new one.
     */
    Properties(AdminCommands.Subsystem subsystem) {
        this.subsystem = subsystem;
    }

    /** Tells the host, which polls for it, that the enabled controller accepts commands. */
    void ready() {
        if (!over) {
            status |= READY;
        }
    }

    boolean isReady() {
        return (status & READY) != 0 && !over;
    }

    /** Executes a fabrics command. */
    Completion execute(Command command) {
        boolean wide = command.bits(10, 0, 3) != 0;
        long offset = command.dword(11);
        if (!command.isFabrics(GET) && !command.isFabrics(SET)) {
            return Completion.of(Status.INVALID_OPCODE);
        }
        if (wide != (offset == CAPABILITIES_AT)) {
            return Completion.of(Status.INVALID_FIELD);
        }
        if (command.isFabrics(SET)) {
            return offset == CONFIGURATION_AT
                    ? configure(command.dword(12))
                    : Completion.of(Status.INVALID_FIELD);
        }
        return switch ((int) offset) {
            case CAPABILITIES_AT -> Completion.ofResult(CAPABILITIES);
            case VERSION_AT -> Completion.ofResult(Capabilities.VERSION);
            case CONFIGURATION_AT -> Completion.ofResult(configuration);
            case STATUS_AT -> Completion.ofResult(status);
            default -> Completion.of(Status.INVALID_FIELD);
        };
    }

    private Completion configure(long next) {
        boolean wasEnabled = (configuration & ENABLE) != 0;
        boolean enable = (next & ENABLE) != 0;
        configuration = next;
        if ((next & SHUTDOWN) != 0) {
            shutDown();
        } else if (wasEnabled && !enable) {
            status = 0;
            stop();
        } else if (enable && over) {
            status |= FATAL;
        } else if (enable && !wasEnabled) {
            subsystem.enabled();
        }
        return Completion.OK;
    }

    /**
     * The host polls until the shutdown is complete, and may then assume that its writes are
     * durable.
     */
    private void shutDown() {
        if (isReady()) {
            over = true;
            status |= SHUTDOWN_OCCURRING;
            subsystem.flush(durable -> {
                status = (status & ~SHUTDOWN_OCCURRING) | SHUTDOWN_COMPLETE | (durable ? 0 : FATAL);
                subsystem.stopped();
            });
        } else if ((status & SHUTDOWN_OCCURRING) == 0) {
            status |= SHUTDOWN_COMPLETE;
            stop();
        }
    }

    private void stop() {
        if (!over) {
            over = true;
            subsystem.stopped();
        }
    }
}
