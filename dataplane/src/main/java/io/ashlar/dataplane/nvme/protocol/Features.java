package io.ashlar.dataplane.nvme.protocol;

import java.time.Duration;
import java.util.OptionalInt;

/**
 * Executes Get Features and Set Features. The features for arbitration, power, temperature, error
 * recovery and atomicity are mandatory. Their values are kept, and change nothing.
 */
final class Features {

    private static final int ARBITRATION = 0x01;
    private static final int POWER_MANAGEMENT = 0x02;
    private static final int TEMPERATURE_THRESHOLD = 0x04;
    private static final int ERROR_RECOVERY = 0x05;
    private static final int WRITE_CACHE = 0x06;
    private static final int NUMBER_OF_QUEUES = 0x07;
    private static final int WRITE_ATOMICITY = 0x0a;
    private static final int EVENT_CONFIGURATION = 0x0b;
    private static final int KEEP_ALIVE_TIMER = 0x0f;
    private static final int HOST_BEHAVIOR = 0x16;

    /** Vendor specific. The value 1 declares that the host has just created its block device. */
    private static final int NEW_DEVICE = 0xc0;

    private static final int HOST_BEHAVIOR_BYTES = 512;
    private static final int ALL_SENSORS = 0xf;
    private static final Completion INVALID = Completion.of(Status.INVALID_FIELD);

    private final AdminCommands.Subsystem subsystem;
    private final AsyncEvents events;

    /** The thresholds for over and under temperature, in kelvins. */
    private final int[] thresholds = {0xffff, 0};

    private long arbitration = 0x07; // no limit on bursts
    private long power;
    private long recoveryTime;
    private long atomicity;
    private Duration keepAlive;
    private boolean retryDelays;

    Features(AdminCommands.Subsystem subsystem, AsyncEvents events, Duration keepAlive) {
        this.subsystem = subsystem;
        this.events = events;
        this.keepAlive = keepAlive;
    }

    Duration keepAlive() {
        return keepAlive;
    }

    boolean retryDelays() {
        return retryDelays;
    }

    Completion get(Command command) {
        return switch (command.bits(10, 0, 8)) {
            case ARBITRATION -> Completion.ofResult(arbitration);
            case POWER_MANAGEMENT -> Completion.ofResult(power);
            case TEMPERATURE_THRESHOLD -> threshold(command);
            case ERROR_RECOVERY -> Completion.ofResult(recoveryTime);
            case WRITE_CACHE -> Completion.ofResult(1);
            case NUMBER_OF_QUEUES -> queues(subsystem.ioQueueCount());
            case WRITE_ATOMICITY -> Completion.ofResult(atomicity);
            case EVENT_CONFIGURATION -> Completion.ofResult(events.configuration());
            case KEEP_ALIVE_TIMER -> Completion.ofResult(keepAlive.toMillis());
            case HOST_BEHAVIOR ->
                    command.read(new byte[] {(byte) (retryDelays ? 1 : 0)}, 0, HOST_BEHAVIOR_BYTES);
            default -> INVALID;
        };
    }

    Completion set(Command command) {
        if (command.bits(10, 31, 1) != 0) {
            return Completion.of(Status.FEATURE_NOT_SAVEABLE);
        }
        long value = command.dword(11);
        return switch (command.bits(10, 0, 8)) {
            case ARBITRATION -> done(() -> arbitration = value & 0xffff_ff07L);
            case NEW_DEVICE -> value == 1 && subsystem.declareNewDevice() ? Completion.OK : INVALID;
            // There is only power state 0.
            case POWER_MANAGEMENT ->
                    command.bits(11, 0, 5) == 0 ? done(() -> power = value & 0xff) : INVALID;
            case TEMPERATURE_THRESHOLD -> setThreshold(command);
            // Reading a deallocated block cannot be made an error (DULBE).
            case ERROR_RECOVERY ->
                    command.bits(11, 16, 1) == 0
                            ? done(() -> recoveryTime = value & 0xffff)
                            : INVALID;
            case WRITE_CACHE ->
                    (value & 1) != 0 ? Completion.OK : Completion.of(Status.FEATURE_NOT_CHANGEABLE);
            case NUMBER_OF_QUEUES -> setQueues(command);
            case WRITE_ATOMICITY -> done(() -> atomicity = value & 1);
            case EVENT_CONFIGURATION -> done(() -> events.configure(value));
            case KEEP_ALIVE_TIMER -> done(() -> keepAlive = Duration.ofMillis(value));
            case HOST_BEHAVIOR ->
                    done(() -> retryDelays = command.data().length > 0 && command.data()[0] == 1);
            default -> INVALID;
        };
    }

    private static Completion done(Runnable change) {
        change.run();
        return Completion.OK;
    }

    /** The only sensor (TMPSEL) is 0, the composite temperature. */
    private Completion threshold(Command command) {
        int type = command.bits(11, 20, 2);
        return command.bits(11, 16, 4) == 0 && type < thresholds.length
                ? Completion.ofResult(type << 20 | thresholds[type])
                : INVALID;
    }

    private Completion setThreshold(Command command) {
        int sensor = command.bits(11, 16, 4);
        int type = command.bits(11, 20, 2);
        return (sensor == 0 || sensor == ALL_SENSORS) && type < thresholds.length
                ? done(() -> thresholds[type] = command.bits(11, 0, 16))
                : INVALID;
    }

    /** The numbers of submission queues and of completion queues both count from 0. */
    private Completion setQueues(Command command) {
        int submission = command.bits(11, 0, 16);
        int completion = command.bits(11, 16, 16);
        if (submission == 0xffff || completion == 0xffff) {
            return INVALID;
        }
        OptionalInt granted = subsystem.allocateIoQueues(Math.min(submission, completion) + 1);
        return granted.isPresent()
                ? queues(granted.getAsInt())
                : Completion.of(Status.COMMAND_SEQUENCE_ERROR);
    }

    private static Completion queues(int count) {
        return count == 0 ? INVALID : Completion.ofResult((count - 1) << 16 | (count - 1));
    }
}
