package io.ashlar.metadata.raft.protocol;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.Holder;
import java.util.Optional;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.Metadata;

/**
 * The gRPC headers in which a storage server names its process when it opens a heartbeat stream.
 */
public final class StreamHeaders {

    private static final Metadata.Key<String> SERVER = key("ashlar-server");
    private static final Metadata.Key<String> NONCE = key("ashlar-nonce");

    private StreamHeaders() {}

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    public static Metadata of(Holder process) {
        Metadata headers = new Metadata();
        headers.put(SERVER, process.server().name());
        headers.put(NONCE, Long.toString(process.nonce()));
        return headers;
    }

    public static Optional<Holder> process(Metadata headers) {
        return read(headers, SERVER, ServerId::new)
                .flatMap(server ->
                        read(headers, NONCE, Long::valueOf)
                                .map(nonce -> new Holder(server, nonce)));
    }

    /** Treats a malformed header as absent. */
    private static <T> Optional<T> read(
            Metadata headers, Metadata.Key<String> key, Function<String, T> parser) {
        try {
            return Optional.ofNullable(headers.get(key)).map(parser);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
