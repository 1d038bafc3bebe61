package io.ashlar.ops.volume;

/**
 * Selects how a rewrite is undone.
 *
 * @param force whether to take over from an attempt that still runs
 * @param keepsSnapshot whether the snapshot of the previous content stays
 * @param skipUnreadable whether blocks that cannot be read from that snapshot become zeros
 */
public record UndoOptions(boolean force, boolean keepsSnapshot, boolean skipUnreadable) {

    public static final UndoOptions DEFAULT = new UndoOptions(false, false, false);
}
