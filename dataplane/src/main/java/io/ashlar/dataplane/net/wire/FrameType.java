package io.ashlar.dataplane.net.wire;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;

/** The type of a frame. The numbers are stable and never reused (wire.md). */
public enum FrameType {
    HELLO(0x01),
    WELCOME(0x02),
    REFUSAL(0x03),
    PING(0x04),
    PONG(0x05),

    FENCE(0x10),
    ASK(0x11),
    RELEASE(0x12),
    WRITE(0x13),
    FLUSH(0x14),
    MEMBER(0x15),
    READ(0x16),
    LIST_CHANGED(0x18),
    READ_TAIL(0x19),
    READ_IMAGE(0x1A),
    START_RESYNC(0x1B),
    COPY_PAGE(0x1C),
    JOIN_READY(0x1D),
    REPAIR(0x1E),
    START_RESYNC_WITH_CUTS(0x1F),
    LIST_CUTS(0x20),
    READ_AS_OF(0x21),
    LIST_ZEROS(0x24),
    COPY_ZEROS(0x25),
    LIST_RUNS(0x2F),

    FENCED(0x40),
    REFUSED(0x41),
    PROMISED(0x42),
    WRITTEN(0x43),
    FLUSHED(0x44),
    BLOCKS(0x45),
    CORRUPT(0x46),
    CHANGED(0x48),
    TAIL(0x49),
    IMAGE(0x4A),
    COPIED(0x4B),
    READY(0x4C),
    FAILED(0x4D),
    CUTS(0x4E),
    ABSENT(0x4F),
    ZEROS(0x50),
    RUNS(0x5F),

    FORWARD_OPEN(0x80),
    FORWARD_READ(0x81),
    FORWARD_WRITE(0x82),
    FORWARD_ZERO(0x83),
    FORWARD_TRIM(0x84),
    FORWARD_FLUSH(0x85),
    FORWARD_SURVEY(0x86),
    FORWARD_LEAVE(0x87),
    FORWARD_ARRIVE(0x88),
    FORWARD_COUNTED(0x89),
    FORWARD_ADD_PATH(0x8A),
    FORWARD_REMOVE_PATH(0x8B),
    FORWARD_CLAIM(0x8C),
    FORWARD_LOSS_TOLD(0x8D),

    FORWARD_OPENED(0xC0),
    FORWARD_DATA(0xC1),
    FORWARD_DONE(0xC2),
    FORWARD_ALLOCATIONS(0xC3),
    FORWARD_FAILED(0xC4),
    FORWARD_REFUSED(0xC5),
    FORWARD_LOST(0xC6),
    FORWARD_ROLL_CALL(0xC7),
    FORWARD_REST(0xC8),
    FORWARD_PATH_CHANGED(0xC9),
    FORWARD_PATH_REFUSED(0xCA);

    private static final FrameType[] BY_NUMBER = new FrameType[256];

    static {
        for (FrameType type : values()) {
            BY_NUMBER[type.number] = type;
        }
    }

    private final int number;

    FrameType(int number) {
        this.number = number;
    }

    int number() {
        return number;
    }

    /** Returns whether this is a request, which the connecting side sends. */
    public boolean isRequest() {
        return (number >= 0x10 && number < 0x40) || (forwards() && number < 0xC0);
    }

    /** Returns whether this is a reply, which the accepting side sends. */
    public boolean isReply() {
        return (number >= 0x40 && number < 0x80) || (forwards() && number >= 0xC0);
    }

    /** Returns whether this belongs to client I/O that is forwarded to a lease holder. */
    boolean forwards() {
        return number >= 0x80;
    }

    /**
     * Returns the type with this number.
     *
     * @throws StorageException {@code INVALID} if there is none
     */
    static FrameType of(int number) {
        FrameType type = BY_NUMBER[number & 0xFF];
        if (type == null) {
            throw new StorageException(
                    ErrorCode.INVALID, "unknown frame type 0x" + Integer.toHexString(number));
        }
        return type;
    }
}
