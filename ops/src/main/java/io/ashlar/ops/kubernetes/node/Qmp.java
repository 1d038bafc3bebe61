package io.ashlar.ops.kubernetes.node;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.json.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** A minimal client of the QEMU Machine Protocol: one line of JSON per command and reply. */
final class Qmp implements AutoCloseable {

    private final SocketChannel channel;
    private final BufferedReader in;
    private final OutputStream out;

    private Qmp(SocketChannel channel) {
        this.channel = channel;
        this.in = new BufferedReader(Channels.newReader(channel, StandardCharsets.UTF_8));
        this.out = Channels.newOutputStream(channel);
    }

    static Qmp connect(Path socket) {
        try {
            Qmp monitor = new Qmp(SocketChannel.open(UnixDomainSocketAddress.of(socket)));
            monitor.answer(); // the greeting
            monitor.run("qmp_capabilities", Map.of());
            return monitor;
        } catch (IOException | JacksonException e) {
            throw StorageException.io("cannot connect to the qemu monitor at " + socket, e);
        }
    }

    /** Runs a command and returns its error message, if it failed. */
    Optional<String> run(String command, Map<String, Object> arguments) {
        try {
            Map<String, Object> line = Map.of("execute", command, "arguments", arguments);
            out.write(
                    (Json.MAPPER.writeValueAsString(line) + "\n").getBytes(StandardCharsets.UTF_8));
            out.flush();
            JsonNode answer = answer();
            return Optional.ofNullable(answer.get("error")).map(e -> e.path("desc").asString(""));
        } catch (IOException | JacksonException e) {
            throw StorageException.io("qemu does not answer", e);
        }
    }

    /** Reads the next reply, skipping events. */
    private JsonNode answer() throws IOException {
        while (true) {
            String line = in.readLine();
            if (line == null) {
                throw new IOException("the monitor closed the connection");
            }
            JsonNode message = Json.MAPPER.readTree(line);
            if (!message.has("event")) {
                return message;
            }
        }
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new StorageException(ErrorCode.IO, Reason.of(e), e);
        }
    }
}
