package io.ashlar.ops.systemd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.Remedy.Action;
import java.io.IOException;
import java.io.StringReader;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The client of the script {@code control-unit}, which systemd runs as root for each connection.
 */
public record ControlSocket(Path socket) implements Units {
    /** Where {@code ashlar-control.socket} listens. */
    private static final Path INSTALLED = Path.of("/run/ashlar-control.sock");

    private static final Path INSTALLED_TLS = Path.of("/var/lib/ashlar/tls");

    private static final int MAX_REPLY_BYTES = 4096;
    private static final long TIMEOUT_SECONDS = 20;

    /** An agent with another TLS directory belongs to another cluster than the package's units. */
    public static Units forAgentOf(Path tls) {
        if (tls.toAbsolutePath().normalize().equals(INSTALLED_TLS)) {
            return new ControlSocket(INSTALLED);
        }
        return (_, _) -> {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "only the agent of " + INSTALLED_TLS + " controls the systemd units");
        };
    }

    @Override
    public UnitState request(Action action, Unit unit) {
        String request = action.name().toLowerCase(Locale.ROOT) + " " + unit.unitName();
        FutureTask<UnitState> call = new FutureTask<>(() -> exchange(request));
        Thread.startVirtualThread(call);
        try {
            return call.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw failure(request, Reason.of(Objects.requireNonNullElse(e.getCause(), e)), e);
        } catch (TimeoutException e) {
            throw failure(request, "systemd does not answer", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failure(request, "interrupted", e);
        } finally {
            call.cancel(true); // closes the channel
        }
    }

    private UnitState exchange(String request) throws IOException {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            channel.write(UTF_8.encode(request + "\n"));
            String reply =
                    new String(Channels.newInputStream(channel).readNBytes(MAX_REPLY_BYTES), UTF_8);
            Properties shown = new Properties();
            shown.load(new StringReader(reply));
            String state = shown.getProperty("ActiveState", "");
            if (state.isEmpty()) {
                throw new IOException(reply.isBlank() ? "no reply" : reply.strip());
            }
            return new UnitState(
                    state,
                    shown.getProperty("InvocationID", ""),
                    shown.getProperty("UnitFileState", "").equals("enabled"));
        }
    }

    private static StorageException failure(String request, String why, Exception cause) {
        return new StorageException(
                ErrorCode.UNAVAILABLE,
                "cannot %s through the unit ashlar-control.socket: %s".formatted(request, why),
                cause);
    }
}
