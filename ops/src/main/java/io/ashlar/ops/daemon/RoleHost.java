package io.ashlar.ops.daemon;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.error.Reason;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the runner and the API as {@link Role roles} in the agent's process. Each has a stand-in
 * process, the script {@code run-in-agent}, so it is still started, stopped and reloaded by itself.
 *
 * <p>The stand-in connects to a Unix socket, and sends its process id and its arguments, a line
 * each, and an empty line. The host answers {@code accepted}, or closes the connection. It then
 * sends {@code print TEXT}, {@code ready} and {@code exit CODE}, and receives {@code reload}. The
 * role stops when the stand-in stops sending, which includes its death.
 */
public final class RoleHost implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RoleHost.class);

    /**
     * How long a role waits for the end of its predecessor, whose stand-in may have been killed.
     */
    private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(30);

    /** Runs a command line on the calling thread. */
    public interface Commands {
        /** Returns the exit code. */
        int execute(List<String> arguments, PrintWriter output);
    }

    private final Map<String, Semaphore> turns =
            Map.of("runner", new Semaphore(1), "api", new Semaphore(1));
    private final ServerSocketChannel listener;
    private final Commands commands;

    private RoleHost(ServerSocketChannel listener, Commands commands) {
        this.listener = listener;
        this.commands = commands;
    }

    /**
     * Listens on a socket in a directory that only this user can enter. Returns empty if that
     * fails, and the daemons then run in their own processes.
     */
    public static Optional<RoleHost> start(Path socket, Commands commands) {
        try {
            RoleHost host = new RoleHost(listen(socket), commands);
            Thread.ofPlatform().daemon().name("roles").start(host::accept);
            return Optional.of(host);
        } catch (IOException e) {
            LOG.warn(
                    "the runner and the API need their own processes: cannot listen on {}: {}",
                    socket,
                    Reason.of(e));
            return Optional.empty();
        }
    }

    private static ServerSocketChannel listen(Path socket) throws IOException {
        Path directory = Objects.requireNonNull(socket.toAbsolutePath().getParent());
        Files.createDirectories(directory);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        Files.deleteIfExists(socket);
        ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            return channel.bind(UnixDomainSocketAddress.of(socket));
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /** After a failure the socket is closed, so that no stand-in waits for an answer. */
    private void accept() {
        try (listener) {
            while (true) {
                SocketChannel standIn = listener.accept();
                Thread.ofPlatform().daemon().name("role").start(() -> serve(standIn));
            }
        } catch (ClosedChannelException _) {
            // the agent stops
        } catch (IOException e) {
            LOG.warn("cannot accept further roles: {}", Reason.of(e));
        }
    }

    private void serve(SocketChannel standIn) {
        try (standIn) {
            BufferedReader in =
                    new BufferedReader(
                            new InputStreamReader(Channels.newInputStream(standIn), UTF_8));
            List<String> request = in.lines().takeWhile(line -> !line.isEmpty()).toList();
            Semaphore turn = request.size() < 2 ? null : turns.get(request.get(1));
            if (turn != null
                    && turn.tryAcquire(HANDOVER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                try {
                    run(
                            request,
                            in,
                            new PrintWriter(Channels.newOutputStream(standIn), true, UTF_8));
                } finally {
                    turn.release();
                }
            }
        } catch (IOException | InterruptedException | RuntimeException | Error e) {
            LOG.error("a role has failed", e);
        }
    }

    private void run(List<String> request, BufferedReader in, PrintWriter out) {
        Role role = new Role(Long.parseLong(request.getFirst()), () -> out.println("ready"));
        out.println("accepted");
        Thread.ofPlatform().daemon().name("role-signals").start(() -> passSignals(in, role));
        StringWriter output = new StringWriter();
        int code =
                role.run(() ->
                        commands.execute(
                                request.subList(1, request.size()), new PrintWriter(output)));
        boolean _ = Thread.interrupted(); // it would close the connection
        output.toString().lines().forEach(line -> out.println("print " + line));
        out.println("exit " + code);
    }

    private static void passSignals(BufferedReader in, Role role) {
        try {
            in.lines()
                    .filter("reload"::equals)
                    .forEach(_ -> Thread.ofPlatform().daemon().name("SIGHUP").start(role::reload));
        } catch (UncheckedIOException _) {
            // the stand-in has died, or the role has ended
        } finally {
            role.stop();
        }
    }

    /** Accepts no further role. Those that run end with the process, by their shutdown hooks. */
    @Override
    public void close() throws IOException {
        listener.close();
    }
}
