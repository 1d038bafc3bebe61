package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.Opener;
import io.ashlar.dataplane.nbd.protocol.OptionCode;
import io.ashlar.dataplane.nbd.protocol.OwnerRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Takes volumes for an opener, and gives them back, through any server. A host therefore needs no
 * access to the metadata group.
 *
 * @param servers supplies the NBD addresses, in order of preference
 */
public record Ownership(NbdConnector connector, Supplier<List<HostPort>> servers, Opener opener) {
    private static final Path MACHINE_ID = Path.of("/etc/machine-id");
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    /**
     * Returns the opener for a device of this machine. The machine's id includes its host name,
     * because clones of one image often share {@code /etc/machine-id}. Without that file, the
     * machine is not recognized after a reboot.
     */
    public static Opener openerOf(String device) {
        try {
            String host = ClientMachine.local().name();
            String boot = Files.readString(BOOT_ID).strip();
            String id = Files.exists(MACHINE_ID) ? Files.readString(MACHINE_ID).strip() : "";
            // The id is confidential, so only a hash of it leaves the machine.
            byte[] machine =
                    String.join(" ", "ashlar", host, id.matches("\\p{XDigit}{32}") ? id : boot)
                            .getBytes(StandardCharsets.UTF_8);
            return new Opener(
                    host,
                    UUID.nameUUIDFromBytes(machine),
                    UUID.fromString(boot),
                    device,
                    UUID.randomUUID());
        } catch (IOException e) {
            throw StorageException.io("cannot identify this machine", e);
        }
    }

    /**
     * Becomes a volume's owner, and returns the export to attach. A repetition returns the same
     * one.
     *
     * @throws StorageException {@code IN_USE}, naming the holder, if another client has the volume
     */
    public String take(String volume, boolean shared) {
        return ask(OptionCode.TAKE, new OwnerRequest(volume, opener, shared));
    }

    /** Gives back an export of {@link #take}, unless another opener has it by now. */
    public void release(String export) {
        var _ = ask(OptionCode.RELEASE, new OwnerRequest(export, opener, /* shared= */ false));
    }

    private String ask(int option, OwnerRequest request) {
        List<String> failures = new ArrayList<>();
        for (HostPort server : servers.get()) {
            try (NbdConnector.Connection<SocketWire> connection = connector.connect(server)) {
                return new NbdHandshake(connection.wire()).changeOwner(option, request);
            } catch (StorageException e) {
                if (e.code() == ErrorCode.IN_USE) {
                    throw e;
                }
                failures.add(server + ": " + e.getMessage());
            }
        }
        throw ServerLink.notServed(request.export(), failures);
    }
}
