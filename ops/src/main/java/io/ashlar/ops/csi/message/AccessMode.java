package io.ashlar.ops.csi.message;

/** The CSI access modes: how many nodes may use a volume, and whether they may write. */
public enum AccessMode {
    UNKNOWN,
    SINGLE_NODE_WRITER,
    SINGLE_NODE_READER_ONLY,
    MULTI_NODE_READER_ONLY,
    MULTI_NODE_SINGLE_WRITER,
    MULTI_NODE_MULTI_WRITER,
    SINGLE_NODE_SINGLE_WRITER,
    SINGLE_NODE_MULTI_WRITER;

    /** Whether several nodes may use the volume at the same time. */
    public boolean manyNodes() {
        return this == MULTI_NODE_READER_ONLY
                || this == MULTI_NODE_SINGLE_WRITER
                || this == MULTI_NODE_MULTI_WRITER;
    }

    /** Whether the mode allows no writer. */
    public boolean readOnly() {
        return this == SINGLE_NODE_READER_ONLY || this == MULTI_NODE_READER_ONLY;
    }
}
