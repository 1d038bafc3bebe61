package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.ashlar.grpc.CallFailure;
import io.ashlar.ops.kubernetes.CsiRequests;
import io.ashlar.ops.kubernetes.UnixClient;
import io.grpc.Status;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A CSI driver in its own process, and a gRPC client connected to its socket. */
final class CsiDriver implements AutoCloseable {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Path directory;
    private final Program process;
    private final UnixClient client;

    private CsiDriver(Path directory, Program process, UnixClient client) {
        this.directory = directory;
        this.process = process;
        this.client = client;
    }

    /** Requires a machine on which volumes can be mounted. */
    static void require() {
        Program.requireRoot("only root mounts volumes");
        Program.require("qemu-storage-daemon", "qemu-system-common");
        Program.require("mkfs.xfs", "xfsprogs");
        Program.require(
                Files.exists(Path.of("/dev/fuse")) && Files.exists(Path.of("/dev/loop-control")),
                "load the modules fuse and loop");
    }

    /** Starts a driver for a node, with its socket and state in the given directory. */
    static CsiDriver start(LocalCluster cluster, Path directory, String node, String... options) {
        Path socket = directory.resolve(node + ".sock");
        Path ready = directory.resolve(node + ".ready");
        Program.run(LIMIT, "rm", "-f", ready.toString());
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "csi",
                                "--endpoint",
                                "unix://" + socket,
                                "--node",
                                node,
                                "--attach",
                                "fuse",
                                "--notes",
                                directory.resolve(node + ".notes").toString(),
                                "--ready-file",
                                ready.toString()));
        words.addAll(List.of(options));
        Program process = cluster.daemon(words.toArray(String[]::new));
        Await.until("the driver answers", LIMIT, () -> Files.exists(ready));

        return new CsiDriver(directory, process, new UnixClient(socket, LIMIT));
    }

    /** Kills the driver with SIGKILL, and leaves its volumes attached. */
    void kill() {
        Program.run(LIMIT, "kill", "-KILL", Long.toString(process.pid()));
        process.end(LIMIT);
    }

    String log() {
        return process.output();
    }

    /** Returns a path on the node at which a volume can be staged or published. */
    Path at(String name) {
        return directory.resolve(name);
    }

    /** Makes a call that must succeed. */
    <A> A call(String method, Message request, Parser<A> answer) {
        return CsiRequests.parse(answer, client.call("csi.v1." + method, request.toByteArray()));
    }

    /** Makes a call that must fail, and returns its status. */
    Status refused(String method, Message request) {
        return failure(method, request).status();
    }

    CallFailure failure(String method, Message request) {
        return assertThrows(
                CallFailure.class, () -> client.call("csi.v1." + method, request.toByteArray()));
    }

    /** Removes the mounts, storage daemons and loop devices that a failed test leaves behind. */
    private static final String CLEAN =
            """
            grep -o " $0/[^ ]*" /proc/mounts | sort -r | xargs -r umount --lazy
            cat "$0"/*.notes/*/pid 2>/dev/null | xargs -r kill -KILL
            cat "$0"/*.notes/*/device 2>/dev/null | xargs -r -n 1 losetup --detach
            """;

    @Override
    public void close() {
        client.close();
        process.close();
        Program.run(LIMIT, "sh", "-c", CLEAN, directory.toString());
    }
}
