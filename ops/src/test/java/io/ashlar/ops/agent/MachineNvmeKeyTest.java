package io.ashlar.ops.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Machine;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.MachineNqn;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.ops.authority.Machines;
import io.ashlar.ops.authority.TlsDirectory;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.host.NvmeHostKeys;
import io.ashlar.ops.testing.MemoryCluster;
import io.ashlar.ops.testing.SealedTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Serves a joined host its key file from a metadata group in memory. */
class MachineNvmeKeyTest {

    private static final String NQN = MachineNqn.of("db");

    private final MemoryCluster cluster = MemoryCluster.takingSnapshots();
    private final ClusterAccess member;
    private final NvmeHostKeys keys;
    private final TlsDirectory directory;

    MachineNvmeKeyTest(@TempDir Path ofMember, @TempDir Path ofHost) {
        Optional<TlsFiles> tls = Optional.of(SealedTls.create(ofMember));
        member = ClusterAccess.over(cluster, () -> tls);
        keys = new NvmeHostKeys(member);
        directory = new TlsDirectory(ofHost);
        Machines.publish(cluster, ofMember);
        cluster.accept(
                new Command.AdvertiseNvme(
                        cluster.process(1), Optional.of(new HostPort("127.0.0.1", 4420))));
    }

    private Machine join(String digit, String volumes) {
        String hash = digit.repeat(64);
        Machine host =
                new Machine(
                        "db",
                        Machine.Role.HOST,
                        hash,
                        Optional.empty(),
                        Optional.empty(),
                        List.of(volumes));
        cluster.accept(
                new Command.CreateJoinToken(
                        hash, host.role(), host.volumes(), Duration.ofHours(1)));
        cluster.accept(new Command.EnrolMachine(hash, host, Optional.empty()));
        return host;
    }

    private String poll(Machine host) {
        MachineNvmeKey.update(directory, fields -> MachineNvmeKey.serve(member, host, fields));
        return directory.read(TlsDirectory.NVME_KEY);
    }

    private void assertDenied(Machine host) {
        assertEquals(
                ErrorCode.DENIED, assertThrows(StorageException.class, () -> poll(host)).code());
    }

    @Test
    void aHostGetsItsKeyAndCompletesARotation() throws IOException {
        Machine host = join("1", "db*");
        String first = poll(host);
        assertTrue(first.startsWith("host-nqn = " + NQN + "\nserver = 127.0.0.1:4420\n"));
        assertEquals(
                PosixFilePermissions.fromString("rw-------"),
                Files.getPosixFilePermissions(directory.path().resolve(TlsDirectory.NVME_KEY)));
        keys.rotate(NQN);
        assertNotEquals(first, poll(host));
        assertFalse(keys.get(NQN).confirmed());
        poll(host);
        assertTrue(keys.get(NQN).confirmed());
    }

    @Test
    void aRemovedHostGetsNeitherItsKeyNorThatOfItsSuccessor() {
        Machine removed = join("1", "db*");
        String first = poll(removed);
        cluster.accept(new Command.RemoveMachine("db"));
        assertThrows(StorageException.class, () -> poll(removed));
        assertEquals(List.of(), keys.list());
        Machine successor = join("2", "db*");
        assertDenied(removed);
        assertNotEquals(first, poll(successor));
    }

    @Test
    void takingANameGivesNoVolumesBeyondThoseOfTheToken() {
        join("1", "db*");
        cluster.createVolume("db");
        cluster.createVolume("web");
        cluster.accept(new Command.PublishVolume("db", NQN, false, false));
        assertInstanceOf(
                Answer.Rejected.class,
                cluster.submit(new Command.PublishVolume("web", NQN, false, false)));
        cluster.accept(new Command.RemoveMachine("db"));
        assertDenied(join("2", "web*"));
    }
}
