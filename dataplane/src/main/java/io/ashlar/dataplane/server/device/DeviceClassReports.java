package io.ashlar.dataplane.server.device;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command.SetDeviceClass;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.DeviceClass;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the configured or detected class of each device to the metadata group. A report is repeated
 * until it is accepted. Thread-safe.
 */
public final class DeviceClassReports {

    public static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(DeviceClassReports.class);

    private final MetadataClient client;
    private final ServerId server;
    private final Map<DeviceId, SetDeviceClass> pending = new ConcurrentHashMap<>();
    private volatile boolean logged;

    public DeviceClassReports(MetadataClient client, ServerId server) {
        this.client = client;
        this.server = server;
    }

    /** Reports the class of a registered device. If that fails, {@link #retry} repeats it. */
    public void add(DeviceId device, DeviceConfig config) {
        DeviceClass.Source source =
                config.deviceClass().isPresent()
                        ? DeviceClass.Source.CONFIGURATION
                        : DeviceClass.Source.DETECTION;
        config.deviceClass()
                .or(() -> DiskType.of(config.path()))
                .ifPresent(name -> {
                    SetDeviceClass command = new SetDeviceClass(server, device, name, source);
                    if (!send(command)) {
                        pending.put(device, command);
                    }
                });
    }

    public boolean anyPending() {
        return !pending.isEmpty();
    }

    public void retry() {
        pending.values().removeIf(this::send);
    }

    /** Returns false if the command must be sent again. */
    private boolean send(SetDeviceClass command) {
        String failure;
        try {
            if (!(client.submit(command) instanceof Answer.Rejected rejected)
                    || rejected.code() == ErrorCode.NOT_FOUND) {
                return true;
            }
            failure = rejected.message();
        } catch (StorageException e) {
            failure = String.valueOf(e.getMessage());
        }
        if (!logged) {
            logged = true;
            LOG.info("device classes are not recorded yet, and will be sent again: {}", failure);
        }
        return false;
    }
}
