package io.ashlar.common.rpc;

import java.nio.file.Path;
import java.time.Duration;

/** Serves and makes unary gRPC calls over Unix domain sockets. Thread-safe. */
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
