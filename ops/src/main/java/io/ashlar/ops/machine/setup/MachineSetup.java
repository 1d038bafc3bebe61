package io.ashlar.ops.machine.setup;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.ashlar.common.config.ClusterAddresses;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.DurableFile;
import io.ashlar.common.id.DeviceId;
import io.ashlar.ops.authority.Enrolment;
import io.ashlar.ops.authority.JoinToken;
import io.ashlar.ops.fstab.MountPoints;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Checks a machine, enrols it, and writes its configuration. {@link Startup} then starts its
 * daemons.
 */
public final class MachineSetup {

    /** The result of a passed check: the enrolment, and whether a rollback is ruled out. */
    private record Admission(Account.FileWork enrol, boolean finalized) {}

    private final Installation machine;
    private final MachinePlan plan;
    private final ConfigFiles files;

    public MachineSetup(Installation machine, MachinePlan plan) {
        this.machine = machine;
        this.plan = plan;
        this.files = new ConfigFiles(machine, plan);
    }

    /** Configures the first machine of a new cluster. */
    public void init(Duration certificateLifetime) throws IOException {
        Account.FileWork enrol =
                () -> {
                    DurableFile.replace(
                            machine.tls().resolve(ClusterAddresses.FILE),
                            new ClusterAddresses(
                                            List.of(plan.metadata()),
                                            List.of(),
                                            List.of(),
                                            List.of())
                                    .text());
                    Enrolment.createAuthority(machine.tls(), plan.applicant(), certificateLifetime);
                };
        configure(() -> new Admission(enrol, true));
    }

    /** Configures a further machine. One that is enrolled already needs no token. */
    public void join(Optional<JoinToken> token, boolean acceptsLoss) throws IOException {
        if (machine.isEnrolled()) {
            token.ifPresent(this::requireSameCluster);
        }
        configure(() -> {
            JoinCheck.Reply reply = joinCheck(acceptsLoss).run(token.orElseThrow());
            return new Admission(
                    () ->
                            Enrolment.join(
                                    machine.tls(),
                                    token.orElseThrow(),
                                    plan.applicant(),
                                    reply.revoke()),
                    reply.finalized());
        });
    }

    private void requireSameCluster(JoinToken token) {
        if (MachineList.in(machine.tls())
                .filter(list -> list.authority().startsWith(token.authority()))
                .isEmpty()) {
            throw new StorageException(
                    ErrorCode.WRONG_CLUSTER,
                    "this machine belongs to a cluster already, and the token is of another cluster");
        }
    }

    /** {@code clusterCheck} runs while this machine's ports are open. */
    private void configure(Supplier<Admission> clusterCheck) throws IOException {
        Account.create(machine.config());
        try (FileChannel lock =
                FileChannel.open(
                        machine.config().resolve(".setup.lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE,
                        NOFOLLOW_LINKS)) {
            if (lock.tryLock() == null) {
                throw new StorageException(
                        ErrorCode.IN_USE, "another 'ashlar init' or 'ashlar join' is running");
            }
            if (!machine.isEnrolled() || !files.isRecorded()) {
                files.requireNoOther();
                checkAddress();
                checkDevices();
                Admission admission;
                try (PortProbe _ = new PortProbe(addresses(plan.ports().all()))) {
                    admission = clusterCheck.get();
                }
                plan.devices().forEach(device -> device.prepare(machine.account()));
                // 1. The plan, which claims all later files. 2. The certificate. 3. The options.
                files.recordPlan(admission.finalized());
                machine.account().own(machine.tls());
                machine.account().run(admission.enrol());
            }
            files.writeMissing();
        }
    }

    private void checkAddress() {
        Optional<String> problem =
                plan.isMember()
                        ? AddressCheck.ofThisMachine().problem(plan.address())
                        : Optional.empty();
        if (problem.isPresent()) {
            throw StorageException.invalid(
                    problem.get() + ": give a permanent address of this machine with --address");
        }
    }

    private void checkDevices() throws IOException {
        MountPoints mounts = MountPoints.read();
        List<Path> taken =
                new ArrayList<>(List.of(machine.tls(), machine.metadata(), machine.server()));
        taken.forEach(mounts::requireMounted);
        for (DeviceDirectory device : plan.devices()) {
            Path real = device.realPath();
            if (!replaces() || device.existing().isEmpty()) {
                device.requireNew();
            }
            if (machine.supervisor().forbids(real) || machine.supervisor().forbids(device.path())) {
                throw new StorageException(
                        ErrorCode.INVALID,
                        "the server's unit cannot keep data in %s: use a directory below /srv or /mnt"
                                .formatted(real));
            }
            mounts.requireMounted(real);
            for (Path other : taken) {
                if (real.startsWith(other) || other.startsWith(real)) {
                    throw new StorageException(
                            ErrorCode.INVALID,
                            "--device %s overlaps %s: give each device its own directory"
                                    .formatted(device.path(), other));
                }
            }
            taken.add(real);
        }
    }

    private JoinCheck joinCheck(boolean acceptsLoss) {
        Set<DeviceId> kept =
                plan.devices().stream()
                        .flatMap(device -> device.existing().stream())
                        .collect(Collectors.toSet());
        return new JoinCheck(
                plan.name(), addresses(plan.ports().internal()), replaces(), kept, acceptsLoss);
    }

    private List<HostPort> addresses(List<Integer> ports) {
        return plan.isMember() ? ports.stream().map(plan::at).toList() : List.of();
    }

    private boolean replaces() {
        return plan.kind() == MachinePlan.Kind.REPLACEMENT;
    }
}
