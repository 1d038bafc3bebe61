package io.ashlar.ops.machine;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.DeviceRow;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Resolves the names by which an operator refers to devices: a server, and a directory or id. */
public final class DeviceNames {

    private DeviceNames() {}

    /**
     * Returns a server's devices with this directory or id, or all its devices. An online device
     * precedes a failed one that had the same directory.
     *
     * @throws StorageException {@code NOT_FOUND} if there is none
     */
    public static List<DeviceRow> resolve(
            Answer.Servers servers, String server, Optional<String> device) {
        List<DeviceRow> found =
                servers.devices().stream()
                        .filter(row -> row.server().name().equals(server))
                        .filter(row ->
                                device.map(name ->
                                                row.path().equals(name)
                                                        || row.id().toString().equals(name))
                                        .orElse(true))
                        .sorted(Comparator.comparing(row -> !row.online()))
                        .toList();
        if (found.isEmpty()) {
            String missing =
                    device.map(name -> "server '%s' has no device '%s'".formatted(server, name))
                            .orElse("no server '" + server + "'");
            throw new StorageException(
                    ErrorCode.NOT_FOUND, missing + ": 'ashlar server list' shows them");
        }
        return found;
    }
}
