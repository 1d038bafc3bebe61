package io.ashlar.common.rpc;

import java.nio.file.Path;
import java.time.Duration;

/** Serves and makes gRPC's plain calls, one message each way, over unix sockets. Thread-safe. */
public interface Rpc {

    /** What answers calls, many at once, each on a thread of its own. */
    @FunctionalInterface
    interface Service {

        /**
         * Answers a call.
         *
         * @param method as {@code package.Service/Method}
         * @throws CallFailure for the caller; {@code UNIMPLEMENTED} if there is no such method
         */
        byte[] call(String method, byte[] request);
    }

    /** A socket that answers, until closed: then it waits a moment for calls under way. */
    interface Server extends AutoCloseable {

        @Override
        void close();
    }

    /** A connection to such a socket; calls throw {@link CallFailure}. */
    interface Client extends Service, AutoCloseable {

        @Override
        void close();
    }

    /**
     * Listens on a socket, in the place of one that nobody listens on any more.
     *
     * @throws io.ashlar.common.error.StorageException naming the socket if it cannot be had
     */
    Server serve(Path socket, Service service);

    /**
     * Connects when it is called first.
     *
     * @param timeout for an answer
     */
    Client connect(Path socket, Duration timeout);
}
