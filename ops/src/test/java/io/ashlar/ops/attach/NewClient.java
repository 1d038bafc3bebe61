package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;

/** Connects as {@code ashlar attach} does for a new device. */
public final class NewClient {

    private NewClient() {}

    public static PlainClient attach(HostPort server, String volume) {
        TcpSocket socket = ServerLink.open(server, volume, NbdHandshake::declareNewClient).socket();
        socket.setTimeout(ServerLink.TAKEOVER_TIMEOUT);
        return new PlainClient(socket);
    }
}
