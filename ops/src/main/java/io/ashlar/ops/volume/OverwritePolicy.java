package io.ashlar.ops.volume;

/**
 * Selects the safeguards that apply when a volume is overwritten.
 *
 * @param force whether to overwrite it even while clients are attached
 * @param keepsSnapshot whether to keep the old content in a snapshot
 */
public record OverwritePolicy(boolean force, boolean keepsSnapshot) {}
