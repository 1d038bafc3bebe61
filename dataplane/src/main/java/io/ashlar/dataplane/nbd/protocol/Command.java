package io.ashlar.dataplane.nbd.protocol;

import java.util.Locale;

/** The requests of the transmission phase (NBD_CMD_*), in the order of their numbers. */
public enum Command {
    READ(0, Command.DF),
    WRITE(1, 0),
    DISC(2, 0),
    FLUSH(3, 0),
    TRIM(4, 0),
    CACHE(5, 0),
    WRITE_ZEROES(6, Command.NO_HOLE | Command.FAST_ZERO),
    BLOCK_STATUS(7, Command.REQ_ONE);

    /** NBD_CMD_FLAG_*. */
    public static final int FUA = 1;

    public static final int NO_HOLE = 1 << 1;
    public static final int DF = 1 << 2;
    public static final int REQ_ONE = 1 << 3;
    public static final int FAST_ZERO = 1 << 4;
    public static final int PAYLOAD_LEN = 1 << 5;

    private static final Command[] BY_NUMBER = values();

    private final int number;
    private final int ownFlags;

    Command(int number, int ownFlags) {
        this.number = number;
        this.ownFlags = ownFlags;
    }

    /** Returns whether a command has this number. */
    public static boolean known(int number) {
        return number < BY_NUMBER.length;
    }

    /** Returns the command with a {@link #known} number. */
    public static Command of(int number) {
        return BY_NUMBER[number];
    }

    public int number() {
        return number;
    }

    /** Returns whether all flags are valid for this command. FUA is valid for every command. */
    boolean accepts(int flags, Dialect dialect) {
        int valid = ownFlags | FUA;
        if (dialect == Dialect.SIMPLE) {
            valid &= ~DF;
        }
        if (dialect == Dialect.EXTENDED && (this == WRITE || this == BLOCK_STATUS)) {
            valid |= PAYLOAD_LEN;
        }
        return (flags & ~valid) == 0;
    }

    /** Returns whether the command modifies the volume. */
    public boolean changes() {
        return this == WRITE || this == TRIM || this == WRITE_ZEROES;
    }

    /** Returns the command's name in metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
