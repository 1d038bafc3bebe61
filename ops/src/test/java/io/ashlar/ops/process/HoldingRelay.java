package io.ashlar.ops.process;

import io.ashlar.common.config.HostPort;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A TCP relay on loopback that can hold back what clients send, and deliver it later. It never
 * tells the server that a client has closed, like a network that has lost those segments.
 */
final class HoldingRelay implements AutoCloseable {

    private final ServerSocket listener;
    private final HostPort server;
    private final List<Link> links = new CopyOnWriteArrayList<>();

    HoldingRelay(HostPort server) throws IOException {
        this.server = server;
        this.listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
        Thread.startVirtualThread(this::accept);
    }

    HostPort address() {
        return new HostPort(listener.getInetAddress().getHostAddress(), listener.getLocalPort());
    }

    /** Returns the connections in the order in which they were accepted. */
    List<Link> links() {
        return List.copyOf(links);
    }

    private void accept() {
        try {
            while (true) {
                Link link = new Link(listener.accept(), new Socket(server.host(), server.port()));
                links.add(link);
                Thread.startVirtualThread(link::forwardRequests);
                Thread.startVirtualThread(link::forwardReplies);
            }
        } catch (IOException e) {
            // The relay is closed, or the server is gone and the client times out.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Link link : links) {
            link.client.close();
            link.server.close();
        }
    }

    /** One relayed connection. */
    static final class Link {

        private final Socket client;
        private final Socket server;
        private final ByteArrayOutputStream held = new ByteArrayOutputStream();
        private boolean holding;
        private volatile boolean serverReplied;
        private volatile boolean serverClosed;

        private Link(Socket client, Socket server) throws IOException {
            this.client = client;
            this.server = server;
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
        }

        synchronized void hold() {
            holding = true;
        }

        synchronized int heldBytes() {
            return held.size();
        }

        synchronized void deliver() throws IOException {
            holding = false;
            serverReplied = false;
            held.writeTo(server.getOutputStream());
            held.reset();
        }

        /** Returns whether the server has sent something since {@link #deliver}. */
        boolean serverReplied() {
            return serverReplied;
        }

        boolean serverClosed() {
            return serverClosed;
        }

        private synchronized void forward(byte[] bytes, int count) throws IOException {
            (holding ? held : server.getOutputStream()).write(bytes, 0, count);
        }

        private void forwardRequests() {
            byte[] bytes = new byte[1 << 16];
            try {
                for (int count; (count = client.getInputStream().read(bytes)) > 0; ) {
                    forward(bytes, count);
                }
            } catch (IOException e) {
                // A reset is not passed on either.
            }
        }

        private void forwardReplies() {
            byte[] bytes = new byte[1 << 16];
            try {
                for (int count; (count = server.getInputStream().read(bytes)) > 0; ) {
                    serverReplied = true;
                    sendToClient(bytes, count);
                }
            } catch (IOException e) {
                // A reset counts as a close.
            }
            serverClosed = true;
        }

        private void sendToClient(byte[] bytes, int count) {
            try {
                client.getOutputStream().write(bytes, 0, count);
            } catch (IOException e) {
                // The client has abandoned the connection, which the server must not learn.
            }
        }
    }
}
