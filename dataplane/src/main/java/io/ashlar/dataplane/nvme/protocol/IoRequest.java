package io.ashlar.dataplane.nvme.protocol;

/** A command of an I/O queue, in bytes. Its range is not yet checked against the volume's size. */
public sealed interface IoRequest {

    /** A range of a namespace. */
    record Range(long offset, long length) {
        /** Returns the offset after the range. */
        public long end() {
            return offset + length;
        }
    }

    /** Reads a range. */
    record Read(Range range) implements IoRequest {}

    /** Writes the command's data to a range. */
    record Write(Range range, boolean fua) implements IoRequest {}

    /** Zeros a range. */
    record Zero(Range range, boolean mayDeallocate, boolean fua) implements IoRequest {}

    /** Deallocates the ranges that the command's data lists; see {@link IoCommands#ranges}. */
    record Deallocate(int ranges, int dataBytes) implements IoRequest {}

    /** Makes all completed writes durable. */
    record Flush() implements IoRequest {}

    /** Needs nothing from the volume, because it is invalid or has no effect. */
    record Answered(Completion completion) implements IoRequest {}
}
