package io.ashlar.dataplane.nvme.protocol;

/** The limits that a controller advertises, and enforces. */
public final class Capabilities {

    /** The most entries of a queue (MQES, MAXCMD). */
    public static final int QUEUE_ENTRIES = 128;

    /** The most I/O queues of a controller. */
    public static final int IO_QUEUES = 8;

    /** The longest read or write (MDTS), and the most data in one PDU (MAXH2CDATA). */
    public static final int TRANSFER_BYTES = 1 << 20;

    /** The most data that a command may carry in its capsule (IOCCSZ). */
    public static final int IN_CAPSULE_BYTES = 16 << 10;

    /** The longest part of a log page that one command may read. */
    static final int LOG_BYTES = 4 << 20;

    /** The id of a subsystem's only namespace, and of its only ANA group. */
    static final int NAMESPACE_ID = 1;

    /** The namespace id that means all namespaces. */
    static final long ALL_NAMESPACES = 0xffff_ffffL;

    /** NVMe 1.4. */
    static final int VERSION = 0x01_04_00;

    private Capabilities() {}
}
