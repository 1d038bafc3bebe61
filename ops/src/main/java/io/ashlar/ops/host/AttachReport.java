package io.ashlar.ops.host;

import io.ashlar.common.config.ByteSize;
import io.ashlar.ops.attach.Attachment;
import io.ashlar.ops.attach.OwnedDevice;
import io.ashlar.ops.report.Count;
import io.ashlar.ops.report.Report;

/**
 * The result of attaching a volume as a block device of this machine.
 *
 * @param volume the volume's name
 * @param device the device path
 * @param server the address of the connected server
 * @param size the size in bytes
 * @param connections the number of connections to the server
 * @param takenOver whether the device was already attached and was only taken over
 */
public record AttachReport(
        String volume, String device, String server, long size, int connections, boolean takenOver)
        implements Report {

    public static AttachReport of(OwnedDevice.Options options, Attachment attachment) {
        return new AttachReport(
                options.volume(),
                options.device().toString(),
                attachment.server().toString(),
                attachment.bytes(),
                options.links(),
                attachment.takenOver());
    }

    @Override
    public String text() {
        return "%s %s at %s (%s, %s), served by %s"
                .formatted(
                        takenOver ? "keeping" : "attached",
                        volume,
                        device,
                        new ByteSize(size),
                        Count.of(connections, "connection"),
                        server);
    }
}
