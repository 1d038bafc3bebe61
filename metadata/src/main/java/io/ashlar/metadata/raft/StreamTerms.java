package io.ashlar.metadata.raft;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.Holder;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.Metadata;

/**
 * What the ends of a {@link ReadStream} tell each other in its headers. A server that names itself
 * can be woken. The peer then says how long it may rest between two heartbeats. Earlier versions
 * say neither. A {@link Pulse} says that it is one.
 */
final class StreamTerms {
    /** From the peer, unasked: there is news. No answer is empty. */
    static final ByteString WAKE = ByteString.EMPTY;

    private static final Metadata.Key<String> SERVER = key("ashlar-server");
    private static final Metadata.Key<String> NONCE = key("ashlar-nonce");
    private static final Metadata.Key<String> REST = key("ashlar-rest-millis");
    private static final Metadata.Key<String> PULSE = key("ashlar-pulse");

    private StreamTerms() {}

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    static Metadata of(Holder process) {
        Metadata headers = new Metadata();
        headers.put(SERVER, process.server().name());
        headers.put(NONCE, Long.toString(process.nonce()));
        return headers;
    }

    static Optional<Holder> process(Metadata headers) {
        return read(headers, SERVER, ServerId::new)
                .flatMap(server ->
                        read(headers, NONCE, Long::valueOf)
                                .map(nonce -> new Holder(server, nonce)));
    }

    static Metadata of(Duration rest) {
        Metadata headers = new Metadata();
        headers.put(REST, Long.toString(rest.toMillis()));
        return headers;
    }

    /** Zero if the peer allows none. */
    static Duration rest(Metadata headers) {
        return Duration.ofMillis(read(headers, REST, Integer::valueOf).orElse(0));
    }

    static Metadata ofPulse() {
        Metadata headers = new Metadata();
        headers.put(PULSE, "1");
        return headers;
    }

    static boolean isPulse(Metadata headers) {
        return headers.containsKey(PULSE);
    }

    /** What cannot be read was not said. */
    private static <T> Optional<T> read(
            Metadata headers, Metadata.Key<String> key, Function<String, T> parser) {
        try {
            return Optional.ofNullable(headers.get(key)).map(parser);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
