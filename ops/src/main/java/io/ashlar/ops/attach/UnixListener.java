package io.ashlar.ops.attach;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Optional;

/** A listening Unix socket that tells which process has connected. Linux only. */
public final class UnixListener {

    /**
     * The process at the other end of a connection, when it connected.
     *
     * @param pid 0 if it is outside this process's PID namespace
     */
    public record Peer(int pid, int uid) {}

    record Accepted(NativeSocket socket, Peer peer) {}

    private static final int BACKLOG = 1024;
    private static final int SO_PEERCRED = 17;
    private static final int UCRED_BYTES = 12;
    private static final int FIRST_PASSED_DESCRIPTOR = 3;

    private final int descriptor;

    private UnixListener(int descriptor) {
        this.descriptor = descriptor;
    }

    /** Returns the socket that systemd has passed to this process, if it has (sd_listen_fds(3)). */
    public static Optional<UnixListener> activated() {
        return Optional.ofNullable(System.getenv("LISTEN_PID"))
                .filter(Long.toString(ProcessHandle.current().pid())::equals)
                .map(_ -> new UnixListener(FIRST_PASSED_DESCRIPTOR));
    }

    /**
     * Listens at a path, and replaces the file of an earlier process. Only this user can connect,
     * and the directory's group if the directory is shared with it.
     */
    public static UnixListener at(Path socket) {
        byte[] address = NativeSocket.encoded(socket);
        int descriptor = Libc.socket(NativeSocket.AF_UNIX, NativeSocket.SOCK_STREAM_CLOEXEC, 0);
        try {
            check(descriptor);
            if (Files.exists(socket)
                    && Files.readAttributes(socket, BasicFileAttributes.class).isOther()) {
                Files.delete(socket);
            }
            check(Libc.bind(descriptor, address));
            PrivateFiles.restrictSocket(socket); // no client can connect before the next call
            check(Libc.listen(descriptor, BACKLOG));
            return new UnixListener(descriptor);
        } catch (IOException e) {
            Libc.close(descriptor);
            throw StorageException.io("cannot listen on " + socket, e);
        }
    }

    private static int check(int result) throws IOException {
        if (result < 0) {
            throw new IOException(Libc.error(result));
        }
        return result;
    }

    /** Waits for a connection, or returns empty after the timeout. */
    Optional<Accepted> accept(Duration timeout) throws IOException {
        if (check(Libc.pollReadable(descriptor, (int) timeout.toMillis())) == 0) {
            return Optional.empty();
        }
        int client = check(Libc.accept(descriptor, NativeSocket.SOCK_CLOEXEC));
        byte[] credentials = new byte[UCRED_BYTES];
        int result = Libc.option(client, NativeSocket.SOL_SOCKET, SO_PEERCRED, credentials);
        if (result < 0) {
            Libc.close(client);
            throw new IOException(Libc.error(result));
        }
        ByteBuffer fields = ByteBuffer.wrap(credentials).order(ByteOrder.nativeOrder());
        return Optional.of(
                new Accepted(new NativeSocket(client), new Peer(fields.getInt(), fields.getInt())));
    }

    /** Closes this process's descriptor. A socket of systemd keeps listening. */
    void close() {
        Libc.close(descriptor);
    }
}
