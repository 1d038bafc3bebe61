package io.ashlar.ops.kubernetes.node;

import static org.junit.jupiter.api.Assertions.assertNull;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.SubsystemNqn;
import io.ashlar.common.psk.TlsPsk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A directory that behaves like /dev and /sys of a kernel with one NVMe subsystem of Ashlar. */
final class FakeNvmeKernel implements NvmeHost.Control, NvmeKeyring {

    /** The devices that were declared new, in order. */
    final List<Path> declaredNew = new ArrayList<>();

    /** The IP addresses at which no server listens. */
    final Set<String> down = new HashSet<>();

    /** What was written to /dev/nvme-fabrics. */
    final List<String> connects = new ArrayList<>();

    /** The size that the servers report. */
    long sectors = 2048;

    /** Whether a new controller finds the namespace at once. */
    boolean scans = true;

    /** Whether a deleted controller is gone when the write returns. */
    boolean deletes = true;

    /** The attribute that shows a controller's TLS key. */
    String tlsAttribute = "tls_configured_key";

    private final Path root;
    private final Map<Path, String> controllers = new TreeMap<>();
    private final Map<String, Integer> keyring = new HashMap<>();
    private int nextSerial = 100;
    private final Map<String, String> hosts = new HashMap<>();
    private final Set<Path> withNamespace = new HashSet<>();
    private String uuid = "";
    private int nextController = 1;
    private int disk = 1;

    FakeNvmeKernel(Path root) throws IOException {
        this.root = root;
        put(root.resolve("dev/nvme-fabrics"), "");
        put(root.resolve("sys/module/nvme_core/parameters/multipath"), "Y");
        // A local disk, which has neither a host NQN nor a UUID.
        put(root.resolve("sys/class/nvme/nvme0/subsysnqn"), "nqn.2014.08.org.nvmexpress:local");
        put(root.resolve("sys/block/nvme0n1/size"), "8");
    }

    static void put(Path file, String text) throws IOException {
        Files.createDirectories(file.resolveSibling(""));
        Files.writeString(file, text + "\n");
    }

    /** The IP addresses that have a controller. */
    List<String> paths() {
        return controllers.values().stream().sorted().toList();
    }

    /** The server at this address stops, and its controller tries to reconnect. */
    void stop(String ip) throws IOException {
        down.add(ip);
        for (var each : controllers.entrySet()) {
            if (each.getValue().equals(ip)) {
                put(each.getKey().resolve("state"), "connecting");
            }
        }
    }

    @Override
    public void write(Path file, String command) throws IOException {
        switch (file.getFileName().toString()) {
            case "nvme-fabrics" -> connect(command);
            case "delete_controller" -> delete(file.resolveSibling(""));
            case "rescan_controller" -> scan(file.resolveSibling(""));
            default -> throw new AssertionError(file);
        }
    }

    @Override
    public void probe(HostPort address) throws IOException {
        if (down.contains(address.host())) {
            throw new IOException("Connection refused");
        }
    }

    private void connect(String command) throws IOException {
        connects.add(command);
        Map<String, String> options = new HashMap<>();
        for (String option : command.split(",", -1)) {
            String[] pair = option.split("=", 2);
            options.put(pair[0], pair.length > 1 ? pair[1] : "");
        }
        String ip = options.getOrDefault("traddr", "");
        if (down.contains(ip)) {
            throw new AssertionError("the kernel would wait for " + ip);
        }
        if (controllers.containsValue(ip) && !options.containsKey("duplicate_connect")) {
            throw new IOException("duplicate");
        }
        String hostNqn = options.getOrDefault("hostnqn", "");
        if (!hosts.computeIfAbsent(options.getOrDefault("hostid", ""), _ -> hostNqn)
                .equals(hostNqn)) {
            throw new IOException("one host id has two NQNs");
        }
        String nqn = options.getOrDefault("nqn", "");
        uuid = SubsystemNqn.parse(nqn).orElseThrow().namespaceUuid().toString();
        Path controller = root.resolve("sys/class/nvme/nvme" + nextController++);
        controllers.put(controller, ip);
        put(controller.resolve("dhchap_secret"), options.getOrDefault("dhchap_secret", "none"));
        if (options.containsKey("tls")) {
            put(
                    controller.resolve(tlsAttribute),
                    "%08x".formatted(Integer.parseInt(options.getOrDefault("tls_key", ""))));
        }
        put(controller.resolve("subsysnqn"), nqn);
        put(controller.resolve("hostnqn"), hostNqn);
        put(controller.resolve("state"), "live");
        put(
                controller.resolve("address"),
                "traddr=%s,trsvcid=%s,src_addr=127.0.0.1".formatted(ip, options.get("trsvcid")));
        if (scans) {
            scan(controller);
        }
    }

    private void scan(Path controller) throws IOException {
        withNamespace.add(controller);
        put(controller.resolve("nvme" + disk + "c1n1/uuid"), uuid);
        put(root.resolve("sys/block/nvme" + disk + "c1n1/uuid"), uuid);
        put(root.resolve("sys/block/nvme" + disk + "n1/uuid"), uuid);
        put(root.resolve("sys/block/nvme" + disk + "n1/size"), Long.toString(sectors));
    }

    /** A device that loses its last path is removed, and the next one gets another name. */
    private void delete(Path controller) throws IOException {
        if (!deletes) {
            return;
        }
        controllers.remove(controller);
        removeTree(controller);
        if (withNamespace.remove(controller) && withNamespace.isEmpty()) {
            removeTree(root.resolve("sys/block/nvme" + disk + "c1n1"));
            removeTree(root.resolve("sys/block/nvme" + disk + "n1"));
            disk++;
        }
    }

    private static void removeTree(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    @Override
    public void declareNew(Path device) {
        declaredNew.add(device);
    }

    @Override
    public Map<String, Integer> list() {
        return Map.copyOf(keyring);
    }

    @Override
    public int add(TlsPsk psk) {
        assertNull(keyring.put(psk.identity().toString(), ++nextSerial));
        return nextSerial;
    }

    @Override
    public void remove(int serial) {
        keyring.values().remove(serial);
    }
}
