package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.dataplane.nbd.protocol.Dialect;
import java.util.List;

/** Connects as {@code ashlar attach} does for a new device. */
public final class NewClient {

    private NewClient() {}

    public static BulkConnection attach(HostPort server, String volume) {
        SocketWire socket = NbdConnector.PLAIN.connect(server).socket();
        NbdHandshake handshake = new NbdHandshake(socket);
        handshake.declareNewClient();
        NbdHandshake.Export export = handshake.go(volume);
        return new BulkConnection(
                new BulkConnection.Peer(server.toString(), socket, socket::reset),
                export,
                List.of(),
                Dialect.SIMPLE,
                BulkExport.TIMEOUT);
    }
}
