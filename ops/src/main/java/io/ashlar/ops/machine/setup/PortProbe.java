package io.ashlar.ops.machine.setup;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.ListenFailure;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Listens on the ports of daemons that do not run yet, so that another machine can test them. */
public final class PortProbe implements AutoCloseable {

    private static final int CONNECT_TIMEOUT_MILLIS = 3_000;

    private final List<ServerSocket> sockets = new ArrayList<>();
    private final List<Thread> acceptors = new ArrayList<>();

    /** Listens on all addresses, or throws with the one that is taken or is not this machine's. */
    PortProbe(List<HostPort> addresses) throws IOException {
        for (HostPort address : addresses) {
            try {
                ServerSocket socket = new ServerSocket();
                sockets.add(socket);
                socket.bind(address.resolve());
                acceptors.add(Thread.ofVirtual().start(() -> drain(socket)));
            } catch (IOException e) {
                close();
                throw new StorageException(ErrorCode.IN_USE, ListenFailure.text(address, e), e);
            }
        }
    }

    /** The peers of a replaced machine keep connecting to its ports, and would fill the backlog. */
    private static void drain(ServerSocket socket) {
        try {
            while (true) {
                socket.accept().close();
            }
        } catch (IOException _) {
            // The socket is closed.
        }
    }

    /** Connects to all addresses at once, and returns those that do not accept. */
    static List<HostPort> blocked(List<HostPort> addresses) {
        Set<HostPort> open = ConcurrentHashMap.newKeySet();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (HostPort address : addresses) {
                threads.execute(() -> {
                    if (accepts(address)) {
                        open.add(address);
                    }
                });
            }
        }
        return addresses.stream().filter(address -> !open.contains(address)).toList();
    }

    /** Connects to all addresses at once, and returns those that accept. */
    public static List<HostPort> listening(List<HostPort> addresses) {
        List<HostPort> blocked = blocked(addresses);
        return addresses.stream().filter(address -> !blocked.contains(address)).toList();
    }

    private static boolean accepts(HostPort address) {
        try (Socket socket = new Socket()) {
            socket.connect(address.resolve(), CONNECT_TIMEOUT_MILLIS);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        for (ServerSocket socket : sockets) {
            socket.close();
        }
        try {
            for (Thread acceptor : acceptors) {
                acceptor.join(); // a port is free only when its accept has returned
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
