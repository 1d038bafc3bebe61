package io.ashlar.ops.cli.config;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.DurableFile;
import io.ashlar.ops.daemon.DeviceOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Generates the configuration files of one machine, for {@code ashlar config init}.
 *
 * @param address the address at which other machines reach this one
 * @param peers the machines that run a metadata peer
 * @param name the server's name; required if this machine is not in {@code peers}
 * @param devices the device directories; if empty, the server stores data in its own directory
 * @param tls the directory of the certificates
 * @param trusted whether clients need no authentication
 */
public record HostConfigFiles(
        String address,
        List<String> peers,
        Optional<String> name,
        List<Path> devices,
        Optional<String> tls,
        boolean trusted) {

    private static final int METADATA_PORT = 10801;
    private static final int PEER_PORT = 10808;
    private static final int NBD_PORT = 10809;
    private static final String TRUSTED = "trusted-network = true";
    private static final Path DATA = Path.of("/var/lib/ashlar");
    private static final Pattern CHANGED_BY_READING =
            Pattern.compile(" #| $| ;|; |;$|,[ /]|[\\p{Cc}\\p{Cf}\\p{Z}&&[^ ]]");

    /** Writes the files and returns their paths. If any of them exists, it writes none. */
    public List<Path> write(Path directory) {
        Map<Path, List<String>> files = new LinkedHashMap<>();
        int peerNumber = peers.indexOf(address) + 1;
        if (peerNumber > 0) {
            files.put(directory.resolve("metadata.conf"), metadata(peerNumber));
        }
        files.put(directory.resolve("server.conf"), server(peerNumber));
        files.put(directory.resolve("ashlar.conf"), common());
        for (Path file : files.keySet()) {
            if (Files.exists(file)) {
                throw new StorageException(
                        ErrorCode.ALREADY_EXISTS,
                        file + " exists: change it with an editor, or remove it first");
            }
        }
        files.forEach(HostConfigFiles::write);
        return List.copyOf(files.keySet());
    }

    private static void write(Path file, List<String> lines) {
        try {
            DurableFile.replace(file, String.join("\n", lines) + "\n");
        } catch (IOException e) {
            throw StorageException.io("cannot write " + file, e);
        }
    }

    private List<String> metadata(int peerNumber) {
        String group =
                IntStream.rangeClosed(1, peers.size())
                        .mapToObj(
                                i -> "m" + i + "@" + new HostPort(peers.get(i - 1), METADATA_PORT))
                        .collect(Collectors.joining(","));
        List<String> lines = new ArrayList<>();
        lines.add(
                "# The metadata peer of this machine. All options: ashlar config example metadata");
        lines.add("id = m" + peerNumber);
        lines.add("peers = " + group);
        lines.add("dir = " + DATA.resolve("metadata"));
        lines.add(tls.map(files -> pathLine("tls", Path.of(files))).orElse(TRUSTED));
        return lines;
    }

    private List<String> server(int peerNumber) {
        String serverName =
                name.or(() -> peerNumber > 0 ? Optional.of("s" + peerNumber) : Optional.empty())
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.INVALID,
                                        address
                                                + " is not listed in --peers: name its server with --name"));
        List<String> lines = new ArrayList<>();
        lines.add(
                "# The storage server of this machine. All options: ashlar config example server");
        lines.add("name = " + serverName);
        lines.add("dir = " + DATA.resolve("server"));
        for (Path device : devices) {
            String line = pathLine("device", device);
            requireValidSize(device);
            if (lines.contains(line)) {
                throw new StorageException(
                        ErrorCode.INVALID, "--device " + device + " is given twice");
            }
            lines.add(line);
        }
        lines.add("peer = " + new HostPort(address, PEER_PORT));
        lines.add("nbd = " + new HostPort(address, NBD_PORT));
        lines.add(trusted ? TRUSTED : "nbd-tls = mutual");
        lines.addAll(common());
        return lines;
    }

    private static void requireValidSize(Path device) {
        try {
            DeviceOption.parse(device.toAbsolutePath().toString());
        } catch (IllegalArgumentException e) {
            throw new StorageException(
                    ErrorCode.INVALID, "--device " + device + ": " + e.getMessage(), e);
        }
    }

    /** The path becomes absolute, because the daemons have another working directory. */
    public static String pathLine(String option, Path path) {
        String value = path.toAbsolutePath().toString();
        if (CHANGED_BY_READING.matcher(value).find()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "a configuration file cannot hold the path '%s'; use one without ' #', ';', ',', a final space or invisible characters"
                            .formatted(value));
        }
        return option + " = " + value;
    }

    private List<String> common() {
        List<String> lines = new ArrayList<>();
        lines.add(
                "metadata = "
                        + peers.stream()
                                .map(host -> new HostPort(host, METADATA_PORT).toString())
                                .collect(Collectors.joining(",")));
        tls.ifPresent(files -> lines.add(pathLine("tls", Path.of(files))));
        return lines;
    }
}
