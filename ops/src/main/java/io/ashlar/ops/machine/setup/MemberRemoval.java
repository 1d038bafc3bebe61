package io.ashlar.ops.machine.setup;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Machine;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.raft.Membership;
import io.ashlar.ops.authority.Machines;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.cluster.Wait;
import io.ashlar.ops.machine.LastCopies;
import io.ashlar.ops.machine.ServerRetirement;
import io.ashlar.ops.report.Warning;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Removes a member's metadata peer and server around its revocation. */
public record MemberRemoval(ClusterAccess cluster, ServerId server, boolean force) {

    /** How long a revoked server may take to lose its session. */
    private static final Duration EXPIRY_TIMEOUT = Duration.ofSeconds(30);

    /**
     * Checks that the member is not needed, and removes its peer, whose vote that may still take.
     */
    public void beforeRevocation() {
        if (cluster.tls()
                .flatMap(TlsFiles::self)
                .filter(self -> self.name().equals(server.name()))
                .isPresent()) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "a machine cannot remove itself: run this command on another member");
        }
        Answer.Servers known = cluster.serverDetails();
        if (!force) {
            requireUnneeded(known);
        }
        GroupPeers group = GroupPeers.read(cluster);
        List<Machine> members = Machines.list(cluster).members();
        for (HostPort peer : group.on(server.name(), members)) {
            var _ = new Membership(group.addresses(), cluster.tls()).remove(peer, false);
        }
        if (known.server(server).isPresent()) {
            new ServerRetirement(cluster, server).drain(true);
        }
    }

    private void requireUnneeded(Answer.Servers known) {
        if (known.isAlive(server)
                && (hasMirrors(known)
                        || known.server(server).filter(ServerRow::draining).isEmpty())) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "the server of machine '%s' is alive: run 'ashlar server drain %s --wait' first, or add --force"
                            .formatted(server, server));
        }
        for (Problem problem : known.problems()) {
            if (problem.is(ProblemKind.LAST_PATH) && problem.subject().equals(server.name())) {
                throw new StorageException(ErrorCode.IN_USE, problem.message());
            }
        }
        List<String> volumes = LastCopies.find(cluster, server, Set.of());
        if (!volumes.isEmpty()) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "machine '%s' may have the last current copy of the volumes %s: bring it back, or add --force"
                            .formatted(server, String.join(", ", volumes)));
        }
    }

    /** Removes the server, or returns why it stays listed. */
    public Optional<Warning> afterRevocation() {
        Answer.Servers known = cluster.serverDetails();
        if (known.server(server).isEmpty()) {
            return Optional.empty();
        }
        Wait wait = new Wait(true, EXPIRY_TIMEOUT);
        while (!hasMirrors(known) && known.isAlive(server) && wait.tryPause()) {
            known = cluster.serverDetails();
        }
        try {
            new ServerRetirement(cluster, server).remove(true);
            return Optional.empty();
        } catch (StorageException e) {
            return Optional.of(
                    new Warning(
                            "server-listed",
                            server.name(),
                            "%s; run 'ashlar server remove %s' later"
                                    .formatted(e.getMessage(), server)));
        }
    }

    private boolean hasMirrors(Answer.Servers known) {
        return known.mirrorsOn(device -> device.server().equals(server)) > 0;
    }
}
