package io.ashlar.ops.machine.cli;

import io.ashlar.common.config.HostPort;
import io.ashlar.dataplane.nvme.auth.HostKeySource;
import io.ashlar.dataplane.nvme.auth.HostSecrets;
import io.ashlar.dataplane.nvme.auth.SecretsFile;
import io.ashlar.dataplane.nvme.auth.TlsPolicy;
import io.ashlar.dataplane.server.NvmeConfig;
import io.ashlar.ops.cli.session.OnOff;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options of {@code ashlar server} for NVMe over TCP. */
final class NvmeOptions {

    @Option(
            names = "--nvme",
            paramLabel = "HOST[:PORT]",
            description =
                    "The address to listen on for NVMe over TCP hosts; the port is 4420 unless given. Only published volumes are served (default: none).")
    private Optional<String> listen = Optional.empty();

    @Option(
            names = "--advertise-nvme",
            paramLabel = "HOST[:PORT]",
            description = "The address that NVMe hosts connect to, if it differs from --nvme.")
    private Optional<String> advertised = Optional.empty();

    @Option(
            names = "--nvme-discovery-port",
            paramLabel = "PORT",
            description =
                    "A second port for NVMe discovery; 0 disables it (default: 8009 if the port of --nvme is 4420, otherwise none).")
    private Optional<Integer> discoveryPort = Optional.empty();

    @Option(
            names = "--nvme-secrets",
            paramLabel = "FILE",
            description =
                    "A file with lines 'HOST-NQN TLS-KEY', or 'HOST-NQN SECRET [CONTROLLER-SECRET]' for DH-HMAC-CHAP. These hosts must authenticate.")
    private Optional<Path> secrets = Optional.empty();

    @Option(
            names = "--nvme-require-auth",
            paramLabel = "on|off",
            description = "Refuses NVMe hosts that have no key or secret (default: off).")
    private OnOff requireAuthentication = OnOff.OFF;

    @Option(
            names = "--nvme-tls",
            paramLabel = "off|optional|required",
            description =
                    "Whether NVMe hosts may or must use TLS, with pre-shared keys (default: off).")
    private Optional<TlsPolicy> tls = Optional.empty();

    /**
     * Returns the listener's configuration, if one is wanted.
     *
     * @throws IllegalArgumentException if an option is malformed, or is given without --nvme
     */
    Optional<NvmeConfig> config() {
        return config(secrets.stream().<HostKeySource>map(SecretsFile::open));
    }

    private Optional<NvmeConfig> config(Stream<HostKeySource> keys) {
        if (requireAuthentication == OnOff.ON && secrets.isEmpty() && tls.isEmpty()) {
            throw new IllegalArgumentException(
                    "--nvme-require-auth needs --nvme-secrets FILE or --nvme-tls");
        }
        if (listen.isEmpty()) {
            if (advertised.isPresent()
                    || discoveryPort.isPresent()
                    || secrets.isPresent()
                    || tls.isPresent()) {
                throw new IllegalArgumentException(
                        "--advertise-nvme, --nvme-discovery-port, --nvme-secrets and --nvme-tls need --nvme");
            }
            return Optional.empty();
        }
        HostPort address = address(listen.get(), NvmeConfig.PORT);
        return Optional.of(
                new NvmeConfig(
                        address,
                        advertised.map(text -> address(text, address.port())),
                        discoveryPort.orElse(NvmeConfig.defaultDiscoveryPort(address)),
                        new HostSecrets(
                                keys.toList(),
                                requireAuthentication == OnOff.ON,
                                tls.orElse(TlsPolicy.OFF))));
    }

    /**
     * Returns the listener's address if it admits hosts that have no key. It checks the options
     * like {@link #config()}, but reads no secrets.
     */
    Optional<HostPort> openAddress() {
        return config(Stream.empty())
                .filter(port -> port.secrets().isOpen())
                .map(NvmeConfig::listen);
    }

    /** An IPv6 address needs brackets only if a port follows. */
    private static HostPort address(String text, int defaultPort) {
        if (text.endsWith("]") || !text.contains(":")) {
            return HostPort.parse(text + ":" + defaultPort);
        }
        HostPort whole = new HostPort(text, defaultPort);
        return whole.isLiteral() ? whole : HostPort.parse(text);
    }
}
