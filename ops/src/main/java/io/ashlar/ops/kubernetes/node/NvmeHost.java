package io.ashlar.ops.kubernetes.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SubsystemNqn;
import io.ashlar.ops.attach.NvmeDevice;
import java.io.IOException;
import java.net.Proxy;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Linux's NVMe over TCP host, controlled through {@code /dev/nvme-fabrics} and sysfs. The kernel
 * may remove a controller at any time, so a file that has disappeared is no error. Thread-safe.
 */
public record NvmeHost(Path root, Control control) {

    /** The calls that have an effect outside this process. */
    interface Control {
        /** Writes a command to an existing file of the kernel. */
        void write(Path file, String command) throws IOException;

        /** Fails soon unless the address accepts a connection. */
        void probe(HostPort address) throws IOException;

        /** See {@link NvmeDevice#declareNew}. */
        void declareNew(Path device) throws IOException;
    }

    private record LocalControl() implements Control {
        @Override
        public void declareNew(Path device) throws IOException {
            NvmeDevice.declareNew(device);
        }

        @Override
        public void write(Path file, String command) throws IOException {
            Files.writeString(file, command, StandardOpenOption.WRITE);
        }

        @Override
        public void probe(HostPort address) throws IOException {
            try (Socket socket = new Socket(Proxy.NO_PROXY)) {
                socket.connect(address.resolve(), PROBE_TIMEOUT_MILLIS);
            }
        }
    }

    /**
     * A path to a subsystem.
     *
     * @param live whether it is connected; otherwise the kernel is reconnecting or deleting it
     * @param hasNamespace whether it keeps the block device in existence, connected or not
     */
    record Controller(
            Path directory,
            String subsystem,
            String hostNqn,
            HostPort address,
            boolean live,
            boolean hasNamespace) {}

    /** The disk of a namespace. Its paths, {@code nvme0c1n1}, are not block devices. */
    private static final Pattern DISK = Pattern.compile("nvme\\d+n\\d+");

    private static final Pattern PATH = Pattern.compile("nvme\\d+(c\\d+)?n\\d+");
    private static final Pattern ADDRESS = Pattern.compile("traddr=([^,]+),trsvcid=(\\d+).*");
    private static final int RECONNECT_DELAY_SECONDS = 2;
    private static final int PROBE_TIMEOUT_MILLIS = 3000;

    /** Returns the host of this machine's kernel. */
    public static NvmeHost local() {
        return new NvmeHost(Path.of("/"), new LocalControl());
    }

    /** Fails with advice if this kernel cannot attach a volume through several servers. */
    void checkUsable() {
        if (!Files.exists(fabrics())) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "the kernel's NVMe over TCP driver is not loaded; run 'modprobe nvme-tcp'");
        }
        if (!attribute(root.resolve("sys/module/nvme_core/parameters"), "multipath").equals("Y")) {
            throw new StorageException(
                    ErrorCode.WRONG_VERSION,
                    "the kernel's native NVMe multipath is off; boot with nvme_core.multipath=Y, or use another --attach");
        }
    }

    private Path fabrics() {
        return root.resolve("dev/nvme-fabrics");
    }

    /**
     * Creates a controller, which the kernel then reconnects without limit, so that the device
     * outlasts any outage. Each host NQN has its own host id: Linux refuses one id with two NQNs.
     *
     * @param address an IP address and a port
     */
    void connect(
            SubsystemNqn subsystem, String hostNqn, HostPort address, NvmeCredential credential) {
        String options =
                String.join(
                        ",",
                        "transport=tcp",
                        "traddr=" + address.host(),
                        "trsvcid=" + address.port(),
                        "nqn=" + subsystem,
                        "hostnqn=" + hostNqn,
                        "hostid=" + UUID.nameUUIDFromBytes(hostNqn.getBytes(UTF_8)),
                        "nr_io_queues=1",
                        "reconnect_delay=" + RECONNECT_DELAY_SECONDS,
                        "ctrl_loss_tmo=-1",
                        "fast_io_fail_tmo=" + Disks.OUTAGE_TIMEOUT.toSeconds());
        try {
            // The kernel would wait minutes for a machine that is gone, and creates only one
            // controller at a time.
            control.probe(address);
        } catch (IOException e) {
            throw new StorageException(ErrorCode.UNAVAILABLE, address + ": " + Reason.of(e), e);
        }
        try {
            control.write(fabrics(), options + credential.options());
            if (credential.attributes().containsKey(NvmeCredential.SECRET_ATTRIBUTE)) {
                hideSecrets(subsystem);
            }
        } catch (IOException e) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE, address + ": " + Reason.of(e) + credential.advice(), e);
        }
    }

    /** The kernel lets every user read a controller's secret. */
    private void hideSecrets(SubsystemNqn subsystem) throws IOException {
        for (Controller each : controllers(subsystem.toString()::equals)) {
            Files.setPosixFilePermissions(
                    each.directory().resolve(NvmeCredential.SECRET_ATTRIBUTE),
                    PosixFilePermissions.fromString("rw-------"));
        }
    }

    /** Whether a controller was created with a credential. */
    boolean has(Controller controller, NvmeCredential credential) {
        return credential.equals(NvmeCredential.NONE)
                || credential.attributes().entrySet().stream()
                        .anyMatch(each ->
                                attribute(controller.directory(), each.getKey())
                                        .equals(each.getValue()));
    }

    /** Deletes a controller. Deleting the last one removes the device, and fails its requests. */
    void disconnect(Controller controller) {
        trigger(controller, "delete_controller");
    }

    /** Tells the servers that a device has no earlier writes. */
    void declareNew(Path device) throws IOException {
        control.declareNew(device);
    }

    /** Makes a controller read the namespace's size again. */
    void rescan(Controller controller) {
        trigger(controller, "rescan_controller");
    }

    private void trigger(Controller controller, String name) {
        Path file = controller.directory().resolve(name);
        try {
            control.write(file, "1");
        } catch (IOException e) {
            if (Files.exists(file)) {
                throw FileSystems.failure(file, e);
            }
        }
    }

    /** The controllers of all hosts, for the subsystems whose NQNs match. */
    List<Controller> controllers(Predicate<String> subsystem) {
        return FileSystems.entries(root.resolve("sys/class/nvme")).stream()
                .filter(each -> subsystem.test(attribute(each, "subsysnqn")))
                .flatMap(each -> controller(each).stream())
                .toList();
    }

    private static Optional<Controller> controller(Path directory) {
        Matcher address = ADDRESS.matcher(attribute(directory, "address"));
        if (!address.matches()) {
            return Optional.empty();
        }
        return Optional.of(
                new Controller(
                        directory,
                        attribute(directory, "subsysnqn"),
                        attribute(directory, "hostnqn"),
                        new HostPort(address.group(1), Integer.parseInt(address.group(2))),
                        attribute(directory, "state").equals("live"),
                        FileSystems.entries(directory).stream()
                                .anyMatch(each -> isNamed(each, PATH))));
    }

    /** The block device of a namespace. */
    Optional<Path> device(UUID uuid) {
        return FileSystems.entries(root.resolve("sys/block")).stream()
                .filter(each -> isNamed(each, DISK))
                .filter(each -> attribute(each, "uuid").equals(uuid.toString()))
                .map(each -> root.resolve("dev").resolve(each.getFileName()))
                .findFirst();
    }

    /** The size of a block device in bytes; 0 if it has disappeared. */
    long size(Path device) {
        String sectors = attribute(root.resolve("sys/block").resolve(device.getFileName()), "size");
        return sectors.isEmpty() ? 0 : Long.parseLong(sectors) * 512;
    }

    private static boolean isNamed(Path file, Pattern name) {
        return name.matcher(file.getFileName().toString()).matches();
    }

    /** Reads an attribute; empty if it does not exist. */
    private static String attribute(Path directory, String name) {
        Path file = directory.resolve(name);
        try {
            return Files.readString(file).strip();
        } catch (IOException e) {
            if (Files.exists(file)) {
                throw FileSystems.failure(file, e);
            }
            return "";
        }
    }
}
