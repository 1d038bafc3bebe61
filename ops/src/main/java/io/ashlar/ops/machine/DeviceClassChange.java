package io.ashlar.ops.machine;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DeviceRow;
import java.util.Optional;

/** Changes the class of a device. Mirrors that need its previous class then move elsewhere. */
public final class DeviceClassChange {

    private final MetadataClient metadata;

    public DeviceClassChange(MetadataClient metadata) {
        this.metadata = metadata;
    }

    /**
     * Assigns the class.
     *
     * @param device the device's directory or id. A directory means the online device, if a failed
     *     one has the same path
     */
    public void run(ServerId server, String device, DeviceClass deviceClass) {
        Answer.Servers servers = metadata.listServers();
        DeviceRow row = DeviceNames.resolve(servers, server.name(), Optional.of(device)).getFirst();
        metadata.submit(
                new Command.SetDeviceClass(
                        server, row.id(), deviceClass, DeviceClass.Source.OPERATOR),
                Answer.Done.class);
    }
}
