package io.ashlar.ops.kubernetes.node;

import csi.v1.Csi.NodeExpandVolumeRequest;
import csi.v1.Csi.NodeExpandVolumeResponse;
import csi.v1.Csi.NodeGetVolumeStatsRequest;
import csi.v1.Csi.NodeGetVolumeStatsResponse;
import csi.v1.Csi.NodePublishVolumeRequest;
import csi.v1.Csi.NodeStageVolumeRequest;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Polling;
import io.ashlar.grpc.CallFailure;
import io.ashlar.ops.kubernetes.nfs.MountOptions;
import io.ashlar.ops.kubernetes.nfs.NfsServer;
import io.ashlar.ops.kubernetes.nfs.Share;
import io.ashlar.ops.kubernetes.service.OperationLocks;
import io.ashlar.ops.kubernetes.service.Requests;
import io.ashlar.ops.tool.Tool;
import io.grpc.Status;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The Node calls for the clients of shared volumes. Staging mounts the share with the kernel's NFS
 * client, and publishing bind-mounts it. A hard mount blocks while its server is away, so every
 * program that could block has a timeout.
 */
final class NfsMounts {

    private static final String TYPE = "nfs4";

    /**
     * It is below the kubelet's timeout of two minutes, so that the cause reaches the pod's events.
     */
    private static final Duration SERVER_TIMEOUT = Duration.ofSeconds(60);

    private static final Duration PROGRAM_TIMEOUT = Duration.ofSeconds(20);

    /** The exit code after SIGKILL. */
    private static final int KILLED = 128 + 9;

    /**
     * Linux names an NFS client after the host name of the process that mounts. Anyone who can
     * reach the server and guess that name can end the client's locks, so the name is random.
     */
    private static final String WITH_HOST_NAME = "hostname \"$0\"; exec \"$@\"";

    private static final Tool TIMEOUT = new Tool("timeout", "coreutils");

    private final OperationLocks locks = new OperationLocks();

    static boolean isMounted(Path at) {
        return MountTable.read().at(at).filter(mount -> mount.fsType().equals(TYPE)).isPresent();
    }

    private static Tool.Ended run(String... command) {
        List<String> arguments =
                new ArrayList<>(
                        List.of("--signal=KILL", Long.toString(PROGRAM_TIMEOUT.toSeconds())));
        arguments.addAll(List.of(command));
        return TIMEOUT.end(arguments.toArray(String[]::new));
    }

    void stage(NodeStageVolumeRequest request) {
        String volume = Requests.required(request.getVolumeId(), "volume_id");
        Path staging = Requests.path(request.getStagingTargetPath(), "staging_target_path");
        List<String> flags =
                Requests.required(request.getVolumeCapability()).getMount().getMountFlagsList();
        String address =
                Share.normalize(request.getPublishContextMap().getOrDefault(NfsServer.ADDRESS, ""));
        try (var _ = locks.lock(volume)) {
            if (!isMounted(staging)) {
                FileSystems.directory(staging);
                mount(volume, address, staging, MountOptions.ofClient(flags, address));
            }
        }
    }

    /**
     * The server may still be starting, or not know this node yet. The kernel needs no mount.nfs.
     */
    private static void mount(String volume, String address, Path at, List<String> options) {
        String source =
                (address.contains(":") ? "[" + address + "]" : address) + ":" + NfsServer.PATH;
        Polling polling = new Polling();
        while (true) {
            Tool.Ended ended =
                    run(
                            "unshare",
                            "--uts",
                            "sh",
                            "-ec",
                            WITH_HOST_NAME,
                            "ashlar-" + UUID.randomUUID(),
                            "mount",
                            "--internal-only",
                            "-t",
                            TYPE,
                            "-o",
                            String.join(",", options),
                            source,
                            at.toString());
            if (ended.code() == 0 || isMounted(at)) {
                return;
            }
            if (ended.output().contains("unknown filesystem type")
                    || ended.output().contains("Protocol not supported")) {
                throw new CallFailure(
                        Status.FAILED_PRECONDITION,
                        "this node's kernel has no NFS 4.1 client, which a ReadWriteMany file system needs: install the module, and run 'modprobe nfsv4'");
            }
            if (!polling.pauseWithin(SERVER_TIMEOUT)) {
                throw new StorageException(
                        ErrorCode.UNAVAILABLE,
                        "cannot mount volume '%s' from its NFS server %s; see the events of its claim: %s"
                                .formatted(
                                        volume,
                                        source,
                                        ended.code() == KILLED
                                                ? "no answer"
                                                : ended.output().strip()));
            }
        }
    }

    void publish(NodePublishVolumeRequest request) {
        String volume = Requests.required(request.getVolumeId(), "volume_id");
        Path target = Requests.path(request.getTargetPath(), "target_path");
        boolean readOnly =
                request.getReadonly()
                        || Requests.readOnly(Requests.required(request.getVolumeCapability()));
        Path staging = Path.of(request.getStagingTargetPath());
        try (var _ = locks.lock(volume)) {
            if (!isMounted(staging)) {
                throw Node.notStaged(volume);
            }
            if (!isMounted(target)) {
                FileSystems.bindDirectory(staging, target, readOnly);
            } else if (readOnly && !MountTable.read().at(target).orElseThrow().readOnly()) {
                throw new CallFailure(
                        Status.ALREADY_EXISTS, target + " is already mounted with another mode");
            }
        }
    }

    /** Unstages or unpublishes. No data is lost, because NFS flushes a file when it is closed. */
    void unmount(String volume, Path path) {
        try (var _ = locks.lock(volume)) {
            if (isMounted(path)) {
                unmount(path);
            }
            FileSystems.clear(path);
        }
    }

    private static void unmount(Path path) {
        String at = path.toString();
        Tool.Ended ended = run("umount", "--internal-only", "--no-canonicalize", at);
        if (ended.code() == KILLED && isMounted(path)) {
            ended = run("umount", "--internal-only", "--no-canonicalize", "--lazy", at);
        }
        if (isMounted(path)) {
            throw ended.failure("umount");
        }
    }

    NodeGetVolumeStatsResponse stats(NodeGetVolumeStatsRequest request) {
        Path path = mounted(request.getVolumeId(), request.getVolumePath());
        Tool.Ended ended = run("stat", "--file-system", Usage.FORMAT, path.toString());
        if (ended.code() == 0) {
            return Usage.response(Usage.parse(ended.output()), false, "the NFS server answers");
        }
        String cause =
                ended.code() == KILLED
                        ? "the NFS server does not answer"
                        : "the NFS server refuses this node: " + ended.output().strip();
        return Usage.response(Usage.ofSize(0), true, cause);
    }

    /** The server's node grows the file system. */
    NodeExpandVolumeResponse expand(NodeExpandVolumeRequest request) {
        mounted(request.getVolumeId(), request.getVolumePath());
        return NodeExpandVolumeResponse.getDefaultInstance();
    }

    private static Path mounted(String volume, String path) {
        if (!isMounted(Path.of(path))) {
            throw new CallFailure(
                    Status.NOT_FOUND, "volume '%s' is not mounted at %s".formatted(volume, path));
        }
        return Path.of(path);
    }
}
