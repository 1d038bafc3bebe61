package io.ashlar.ops.machine.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.MachineList;
import io.ashlar.dataplane.nvme.auth.HostSecrets;
import io.ashlar.dataplane.nvme.auth.TlsPolicy;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.ops.health.doctor.AccessCheck;
import io.ashlar.ops.machine.setup.Installation;
import io.ashlar.ops.machine.setup.MachinePlan;
import io.ashlar.ops.machine.setup.MachineSetup;
import io.ashlar.ops.testing.MemoryCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Tests which NVMe hosts the options of a server admit, and the warning about an open one. */
class NvmeSecurityTest {
    private static final String ADDRESS =
            "127.79.%d.1".formatted(ProcessHandle.current().pid() % 256);

    private static <T> T parse(T options, String line) {
        new CommandLine(options)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .parseArgs(line.split(" "));
        return options;
    }

    private static HostSecrets secrets(String line) {
        return parse(new NvmeOptions(), line).config().orElseThrow().secrets();
    }

    @ParameterizedTest
    @CsvSource({"'',true", "--nvme-security tls,true", "--nvme-security chap,false"})
    void initAlwaysRequiresAKeyAndRequiresTlsUnlessChapIsChosen(
            String option, boolean needsTls, @TempDir Path root) throws IOException {
        Installation machine = Installation.in(root);
        MachinePlan plan =
                parse(new SetupOptions(), "--name a --first-port 20000 " + option)
                        .plan(machine, MachinePlan.Kind.FIRST, Optional.empty(), () -> ADDRESS);
        new MachineSetup(machine, plan).init(MachineList.DEFAULT_LIFETIME);

        HostSecrets secrets =
                secrets(
                        Files.readAllLines(root.resolve("server.conf")).stream()
                                .filter(line -> line.startsWith("nvme"))
                                .map(line -> "--" + line.replace(" ", ""))
                                .collect(Collectors.joining(" ")));

        assertEquals(needsTls ? TlsPolicy.REQUIRED : TlsPolicy.OPTIONAL, secrets.tls());
        assertFalse(secrets.admitsUnauthenticated("nqn.host"));
    }

    @ParameterizedTest
    @CsvSource({
        "192.0.2.1,'',false,1",
        "192.0.2.1,--nvme-tls optional,true,1",
        "192.0.2.1,--nvme-tls required,true,0",
        "192.0.2.1,--nvme-tls optional --nvme-require-auth on,true,0",
        "127.0.0.1,'',false,0",
        "127.0.0.1,'',true,1"
    })
    void doctorWarnsAboutAnOpenTarget(String host, String options, boolean tls, int warnings) {
        MemoryCluster cluster = MemoryCluster.withTwoVolumes();
        cluster.accept(
                new Command.AdvertiseNvme(
                        cluster.process(1), Optional.of(new HostPort(host, 4420))));
        boolean open = secrets("--nvme " + host + " " + options).isOpen();
        cluster.heartbeat(1, MemoryCluster.CURRENT.withLoad(ServerLoad.NONE.withNvmeOpen(open)));

        assertEquals(warnings, AccessCheck.of(cluster.servers(), tls).size());
    }
}
