package io.ashlar.ops.authority;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.config.BuiltInAuthority;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Machine;
import io.ashlar.common.config.Printable;
import io.ashlar.common.config.TrustedAuthorities;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509TrustManager;
import org.slf4j.LoggerFactory;

/**
 * An HTTPS connection to an agent. The handshake only proves which key the agent has, so it works
 * whatever the clocks say. {@link #post} sends nothing unless that key is the expected one.
 */
final class AgentConnection implements AutoCloseable {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_HEAD_BYTES = 4 << 10;
    private static final int MAX_BODY_BYTES = 4 << 20;
    private static final Pattern HEAD =
            Pattern.compile("(?is)HTTP/1\\.1 (\\d{3}).*\ncontent-length: (\\d{1,7})\r.*");

    private final HostPort address;
    private final Socket plain = new Socket();
    private final CompletableFuture<Boolean> deadline = new CompletableFuture<>();
    private final SSLSocket socket;
    private final String key;

    /**
     * Connects, or throws {@code UNAVAILABLE}.
     *
     * @param timeout the limit for the whole life of the connection
     */
    AgentConnection(HostPort address, Duration timeout) {
        this.address = address;
        var _ =
                deadline.completeOnTimeout(true, timeout.toMillis(), TimeUnit.MILLISECONDS)
                        .thenRun(this::disconnect);
        try {
            // First, because the agent's timeout runs while a starting JVM loads these classes.
            SSLContext context = TrustedAuthorities.context(new AnyAgent());
            plain.connect(address.resolve(), (int) CONNECT_TIMEOUT.toMillis());
            plain.setTcpNoDelay(true);
            socket =
                    (SSLSocket)
                            context.getSocketFactory()
                                    .createSocket(plain, address.host(), address.port(), true);
            socket.setEnabledProtocols(new String[] {"TLSv1.3"});
            socket.startHandshake();
            key = Machine.fingerprint(socket.getSession().getPeerCertificates()[0].getPublicKey());
        } catch (IOException e) {
            StorageException failure = unreachable(e);
            close();
            throw failure;
        }
    }

    InetAddress localAddress() {
        return plain.getLocalAddress();
    }

    /** Throws {@code UNAVAILABLE} unless the fingerprint of the agent's key starts with a pin. */
    void verify(List<String> pins) {
        if (pins.stream().noneMatch(key::startsWith)) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "the agent at %s has an unexpected key: another machine has taken the address, or the key was replaced"
                            .formatted(address));
        }
    }

    /** Asks for the agent's authority and clock, which are public. */
    Map<String, String> hello() {
        return exchange(AgentClient.HELLO, "", "");
    }

    Map<String, String> post(
            List<String> pins, KeyPair own, String path, Map<String, String> fields) {
        verify(pins);
        String body = Fields.encode(fields);
        return exchange(path, RequestSignature.sign(own, key, path, body), body);
    }

    private Map<String, String> exchange(String path, String signature, String body) {
        String request =
                String.join(
                        "\r\n",
                        "POST " + path + " HTTP/1.1",
                        "Host: " + address,
                        "Content-Type: " + Fields.MEDIA_TYPE,
                        "Content-Length: " + body.length(),
                        RequestSignature.HEADER + ": " + signature,
                        "",
                        body);
        try {
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return readReply(new DataInputStream(socket.getInputStream()));
        } catch (IOException | IllegalArgumentException e) {
            throw unreachable(e);
        }
    }

    private static Map<String, String> readReply(DataInputStream in) throws IOException {
        StringBuilder text = new StringBuilder();
        while (text.indexOf("\r\n\r\n") < 0 && text.length() < MAX_HEAD_BYTES) {
            text.append((char) in.readUnsignedByte());
        }
        Matcher head = HEAD.matcher(text);
        if (!head.matches() || Integer.parseInt(head.group(2)) > MAX_BODY_BYTES) {
            throw new IOException("the reply is not that of an agent");
        }
        byte[] body = new byte[Integer.parseInt(head.group(2))];
        in.readFully(body);
        Map<String, String> fields = Fields.decode(new String(body, UTF_8));
        if (head.group(1).equals("200")) {
            return fields;
        }
        if (!fields.containsKey("code")) {
            throw new IOException("HTTP status " + head.group(1));
        }
        throw new StorageException(
                ErrorCode.ofNumber(Integer.parseInt(Fields.get(fields, "code"))),
                Printable.line(Fields.get(fields, "message")));
    }

    private StorageException unreachable(Exception e) {
        String why =
                deadline.isDone()
                        ? "no answer in time"
                        : e instanceof UnknownHostException ? "unknown host name" : Reason.of(e);
        String advice =
                plain.isConnected()
                        ? "see 'journalctl -u ashlar-agent' there"
                        : "check that ashlar-agent runs there, and that no firewall blocks TCP port "
                                + address.port();
        return new StorageException(
                ErrorCode.UNAVAILABLE,
                "cannot reach the agent at %s (%s): %s".formatted(address, why, advice),
                e);
    }

    private void disconnect() {
        try {
            plain.close();
        } catch (IOException e) {
            LoggerFactory.getLogger(AgentConnection.class).debug("cannot close a socket", e);
        }
    }

    @Override
    public void close() {
        deadline.complete(false);
    }

    /** Leaves authentication to {@link #verify}, and only refuses what is plainly no agent. */
    private static final class AnyAgent implements X509TrustManager {
        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            if (!BuiltInAuthority.issued(chain[0])) {
                throw new CertificateException("another program uses the port");
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            throw new CertificateException("this side is the client");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
