package io.ashlar.dataplane.nvme.protocol;

import io.ashlar.common.id.Nqn;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/**
 * The Connect command, which creates a queue.
 *
 * @param queueId 0 for the admin queue, which also creates a controller, or the number of an I/O
 *     queue
 * @param entries the size of the queue
 * @param keepAlive the keep-alive timeout (KATO); zero for none
 * @param controllerId for an I/O queue, its controller
 */
public record Connect(
        int queueId,
        int entries,
        Duration keepAlive,
        int controllerId,
        String subsystemNqn,
        String hostNqn,
        UUID hostId) {

    /** A field that a refusal can name. */
    public enum Field {
        QUEUE_ID(42),
        QUEUE_SIZE(44),
        CONTROLLER_ID(IN_DATA | CONTROLLER_AT),
        SUBSYSTEM_NQN(IN_DATA | SUBSYSTEM_AT),
        HOST_NQN(IN_DATA | HOST_AT);

        private final int position;

        Field(int position) {
            this.position = position;
        }

        /** Returns the refusal of a Connect command because of this field. */
        public Completion invalid() {
            return Completion.of(Status.CONNECT_INVALID_PARAMETERS, position);
        }
    }

    private static final int TYPE = 0x01;
    private static final int DATA_BYTES = 1024;
    private static final int IN_DATA = 1 << 16;
    private static final int CONTROLLER_AT = 16;
    private static final int SUBSYSTEM_AT = 256;
    private static final int HOST_AT = 512;
    private static final int NQN_FIELD_BYTES = 256;
    private static final int ANY_CONTROLLER = 0xffff;
    private static final int MUST_AUTHENTICATE = 1 << 17;

    /** Returns the refusal of a connection's first command, or empty if it is a valid Connect. */
    public static Optional<Completion> refusal(Command command) {
        Status status = validate(command);
        if (status != Status.SUCCESS) {
            return Optional.of(Completion.of(status));
        }
        return of(command).invalidField().map(Field::invalid);
    }

    private static Status validate(Command command) {
        if (!command.isFabrics(TYPE)) {
            return Status.COMMAND_SEQUENCE_ERROR;
        }
        Status common = command.validate();
        if (common != Status.SUCCESS) {
            return common;
        }
        if (command.data().length != DATA_BYTES) {
            return command.inCapsule() ? Status.SGL_LENGTH_INVALID : Status.SGL_TYPE_INVALID;
        }
        return command.bits(10, 0, 16) == 0 ? Status.SUCCESS : Status.CONNECT_INCOMPATIBLE_FORMAT;
    }

    private Optional<Field> invalidField() {
        if (queueId > (isDiscovery() ? 0 : Capabilities.IO_QUEUES)) {
            return Optional.of(Field.QUEUE_ID);
        }
        if (entries < 2 || entries > Capabilities.QUEUE_ENTRIES) {
            return Optional.of(Field.QUEUE_SIZE);
        }
        if (queueId == 0 && controllerId != ANY_CONTROLLER) {
            return Optional.of(Field.CONTROLLER_ID);
        }
        if (!Nqn.isValid(subsystemNqn)) {
            return Optional.of(Field.SUBSYSTEM_NQN);
        }
        return Nqn.isValid(hostNqn) ? Optional.empty() : Optional.of(Field.HOST_NQN);
    }

    /** Parses a command for which there is no {@link #refusal}. */
    public static Connect of(Command command) {
        Fields data = new Fields(command.data());
        return new Connect(
                command.bits(10, 16, 16),
                command.bits(11, 0, 16) + 1,
                Duration.ofMillis(command.dword(12)),
                data.u16(CONTROLLER_AT),
                data.text(SUBSYSTEM_AT, NQN_FIELD_BYTES),
                data.text(HOST_AT, NQN_FIELD_BYTES),
                data.uuid(0));
    }

    /** Returns the successful completion of a Connect command. */
    public static Completion accepted(int controllerId, boolean mustAuthenticate) {
        return Completion.ofResult(controllerId | (mustAuthenticate ? MUST_AUTHENTICATE : 0));
    }

    public boolean isDiscovery() {
        return subsystemNqn.equals(Nqn.DISCOVERY);
    }

    /** Returns a digest of the host's id and NQN. Servers of all releases must agree on it. */
    public UUID hostDigest() {
        return UUID.nameUUIDFromBytes((hostId + hostNqn).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns a digest of the host's NQN. Servers of all releases must agree on it. */
    public UUID hostNqnDigest() {
        return UUID.nameUUIDFromBytes(hostNqn.getBytes(StandardCharsets.UTF_8));
    }
}
