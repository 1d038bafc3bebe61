package io.ashlar.dataplane.nvme.protocol;

import java.util.List;
import java.util.stream.IntStream;

/** Validates the commands of an I/O queue, and converts them from blocks to bytes. */
public final class IoCommands {

    private static final int FLUSH = 0x00;
    private static final int WRITE = 0x01;
    private static final int READ = 0x02;
    private static final int WRITE_ZEROES = 0x08;
    private static final int DATASET_MANAGEMENT = 0x09;

    static final List<Integer> SUPPORTED =
            List.of(FLUSH, WRITE, READ, WRITE_ZEROES, DATASET_MANAGEMENT);

    /** The opcodes that may change the content of blocks. */
    static final List<Integer> CHANGES = List.of(WRITE, WRITE_ZEROES, DATASET_MANAGEMENT);

    private static final int RANGE_BYTES = 16;
    private static final int MAX_RANGES = 256;

    /** Beyond any volume, and small enough that no sum or product overflows. */
    private static final long MAX_BLOCK = 1L << 50;

    private final int blockBytes;
    private final boolean readOnly;

    /** Creates the parser for a namespace. */
    public IoCommands(NamespaceInfo namespace) {
        this.blockBytes = namespace.blockBytes();
        this.readOnly = namespace.readOnly();
    }

    /** Returns what a command asks for. */
    public IoRequest parse(Command command) {
        Status status = command.validate();
        if (status != Status.SUCCESS) {
            return answered(status);
        }
        return switch (command.opcode()) {
            case READ -> inNamespace(command, read(command));
            case WRITE -> change(command, write(command));
            case WRITE_ZEROES -> change(command, zero(command));
            case DATASET_MANAGEMENT -> change(command, manage(command));
            case FLUSH ->
                    command.namespace() == Capabilities.ALL_NAMESPACES
                            ? flush(command)
                            : inNamespace(command, flush(command));
            default -> answered(Status.INVALID_OPCODE);
        };
    }

    private static IoRequest inNamespace(Command command, IoRequest request) {
        return command.namespace() == Capabilities.NAMESPACE_ID
                ? request
                : answered(Status.INVALID_NAMESPACE);
    }

    private IoRequest change(Command command, IoRequest request) {
        return inNamespace(command, readOnly ? answered(Status.WRITE_PROTECTED) : request);
    }

    private IoRequest read(Command command) {
        IoRequest.Range range = range(command);
        if (range.length() > Capabilities.TRANSFER_BYTES) {
            return answered(Status.INVALID_FIELD);
        }
        Status status = command.validateRead(range.length());
        return status == Status.SUCCESS ? new IoRequest.Read(range) : answered(status);
    }

    private IoRequest write(Command command) {
        IoRequest.Range range = range(command);
        if (range.length() > Capabilities.TRANSFER_BYTES) {
            return answered(Status.INVALID_FIELD);
        }
        return command.dataLength() == range.length()
                ? new IoRequest.Write(range, isFua(command))
                : answered(Status.SGL_LENGTH_INVALID);
    }

    private IoRequest zero(Command command) {
        return withoutData(
                command,
                new IoRequest.Zero(range(command), command.bits(12, 25, 1) != 0, isFua(command)));
    }

    private static IoRequest flush(Command command) {
        return withoutData(command, new IoRequest.Flush());
    }

    private static IoRequest withoutData(Command command, IoRequest request) {
        return command.data().length == 0 ? request : answered(Status.SGL_LENGTH_INVALID);
    }

    /** Linux sends room for all 256 ranges, however many it uses. */
    private static IoRequest manage(Command command) {
        int ranges = command.bits(10, 0, 8) + 1;
        long length = command.dataLength();
        if (length < (long) ranges * RANGE_BYTES || length > MAX_RANGES * RANGE_BYTES) {
            return answered(Status.SGL_LENGTH_INVALID);
        }
        boolean deallocate = command.bits(11, 2, 1) != 0; // the other attributes are only hints
        return deallocate
                ? new IoRequest.Deallocate(ranges, (int) length)
                : answered(Status.SUCCESS);
    }

    /** Returns the ranges in the data of a deallocation, except the empty ones. */
    public List<IoRequest.Range> ranges(IoRequest.Deallocate request, byte[] data) {
        Fields list = new Fields(data);
        return IntStream.range(0, request.ranges())
                .map(index -> index * RANGE_BYTES)
                .mapToObj(at -> range(list.u64(at + 8), list.u32(at + 4)))
                .filter(range -> range.length() > 0)
                .toList();
    }

    private IoRequest.Range range(Command command) {
        return range(command.qword(10), command.bits(12, 0, 16) + 1L);
    }

    private IoRequest.Range range(long first, long blocks) {
        long bounded = Long.compareUnsigned(first, MAX_BLOCK) < 0 ? first : MAX_BLOCK;
        return new IoRequest.Range(bounded * blockBytes, blocks * blockBytes);
    }

    private static boolean isFua(Command command) {
        return command.bits(12, 30, 1) != 0;
    }

    private static IoRequest answered(Status status) {
        return new IoRequest.Answered(Completion.of(status));
    }
}
