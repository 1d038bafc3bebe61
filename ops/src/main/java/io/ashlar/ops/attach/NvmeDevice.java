package io.ashlar.ops.attach;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;

/** Sends Ashlar's own admin command to a block device of Linux's NVMe driver. */
public final class NvmeDevice {

    /** NVME_IOCTL_ADMIN_CMD, and the layout of its {@code struct nvme_passthru_cmd}. */
    private static final long ADMIN_COMMAND = 0xc0484e41L;

    private static final int COMMAND_BYTES = 72;
    private static final int DWORD_10_AT = 40;
    private static final int DWORD_11_AT = 44;

    private static final byte SET_FEATURES = 0x09;
    private static final int NEW_DEVICE = 0xc0;

    private NvmeDevice() {}

    /**
     * Declares that nothing was written to the device yet, so that no earlier loss is reported to
     * this host.
     */
    public static void declareNew(Path device) throws IOException {
        byte[] command =
                ByteBuffer.allocate(COMMAND_BYTES)
                        .order(ByteOrder.nativeOrder())
                        .put(SET_FEATURES)
                        .putInt(DWORD_10_AT, NEW_DEVICE)
                        .putInt(DWORD_11_AT, 1)
                        .array();
        int descriptor = Libc.open(device.toString(), 0);
        if (descriptor < 0) {
            throw new IOException(Libc.error(descriptor));
        }
        int status = Libc.ioctl(descriptor, ADMIN_COMMAND, command);
        Libc.close(descriptor);
        if (status != 0) {
            throw new IOException(
                    status < 0
                            ? Libc.error(status)
                            : "NVMe status 0x" + Integer.toHexString(status));
        }
    }
}
