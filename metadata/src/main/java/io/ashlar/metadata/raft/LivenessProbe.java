package io.ashlar.metadata.raft;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.config.TrustedAuthorities;
import io.ashlar.metadata.raft.client.TlsDiagnosis;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * Checks that a peer's process is responsive, by sending the HTTP/2 preface and waiting for a
 * frame. A successful TCP connection is not enough, because the kernel accepts connections for a
 * frozen process too. A gRPC call to such a process would block until its deadline.
 */
final class LivenessProbe {

    private static final int CONNECT_MILLIS = 500;
    private static final int READ_TIMEOUT_MILLIS = 800;

    /** The HTTP/2 client preface. Sent in plain text, it makes a TLS server reply with an alert. */
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII);

    /** An empty SETTINGS frame. */
    private static final byte[] SETTINGS = {0, 0, 0, 4, 0, 0, 0, 0, 0};

    /** The first byte of a short HTTP/2 frame. A TLS alert begins differently. */
    private static final int FRAME = 0;

    private LivenessProbe() {}

    /** Returns why the peer does not respond, within about 1.5 s; empty if it responds. */
    static Optional<GroupInfo.Unavailable> check(HostPort peer, Optional<TlsFiles> tls) {
        try (Socket plain = new Socket()) {
            try {
                plain.connect(peer.resolve(), CONNECT_MILLIS);
            } catch (UnknownHostException e) {
                return unavailable(PeerState.Role.UNREACHABLE, "no machine of that name is known");
            } catch (IOException e) {
                return unavailable(PeerState.Role.UNREACHABLE, "not reached");
            }
            plain.setSoTimeout(READ_TIMEOUT_MILLIS);
            Socket socket = tls.isPresent() ? secured(plain, peer, tls.get()) : plain;
            socket.getOutputStream().write(PREFACE);
            socket.getOutputStream().write(SETTINGS);
            return socket.getInputStream().read() == FRAME
                    ? Optional.empty()
                    : unavailable(PeerState.Role.REFUSING, "perhaps only one side uses TLS");
        } catch (SocketTimeoutException e) {
            return unavailable(
                    PeerState.Role.SILENT, "connected, but silent: frozen or overloaded");
        } catch (IOException e) {
            return TlsDiagnosis.of(e)
                    .map(why -> new GroupInfo.Unavailable(PeerState.Role.REFUSING, why))
                    .or(() -> unavailable(PeerState.Role.UNREACHABLE, "closes the connection"));
        }
    }

    private static Optional<GroupInfo.Unavailable> unavailable(PeerState.Role role, String why) {
        return Optional.of(new GroupInfo.Unavailable(role, why));
    }

    private static Socket secured(Socket plain, HostPort peer, TlsFiles tls) throws IOException {
        SSLContext context = TrustedAuthorities.context(tls.trustManager(), tls.keyManager());
        SSLSocket socket =
                (SSLSocket)
                        context.getSocketFactory()
                                .createSocket(plain, peer.host(), peer.port(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        parameters.setApplicationProtocols(new String[] {"h2"});
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }
}
