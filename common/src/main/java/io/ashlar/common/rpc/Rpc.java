package io.ashlar.common.rpc;

import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;

/** Serves and makes unary and server-streaming gRPC calls over Unix domain sockets. Thread-safe. */
public interface Rpc {

    /** Handles calls concurrently, each on its own thread. */
    @FunctionalInterface
    interface Service {

        /**
         * Handles a call.
         *
         * @param method the full name, as {@code package.Service/Method}
         * @throws CallFailure the error for the caller; {@code UNIMPLEMENTED} for an unknown method
         */
        byte[] call(String method, byte[] request);

        /**
         * Handles a call that may have any number of responses. By default it has the one of {@link
         * #call}.
         *
         * @param responses receives the responses in order; it may block, and throws if the caller
         *     has gone
         * @throws CallFailure the error that ends the stream, possibly after some responses
         */
        default void stream(String method, byte[] request, Consumer<byte[]> responses) {
            responses.accept(call(method, request));
        }
    }

    /** A listening socket. Closing it waits briefly for calls in flight. */
    interface Server extends AutoCloseable {

        @Override
        void close();
    }

    /** A connection to a server. Failed calls throw {@link CallFailure}. */
    interface Client extends Service, AutoCloseable {

        @Override
        void close();
    }

    /**
     * Listens on a socket, and replaces a stale socket file.
     *
     * @throws io.ashlar.common.error.StorageException if the socket cannot be bound
     */
    Server serve(Path socket, Service service);

    /**
     * Returns a client that connects on its first call.
     *
     * @param timeout the time limit for each call
     */
    Client connect(Path socket, Duration timeout);
}
