package io.ashlar.ops.attach;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.netty.util.ReferenceCountUtil;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/** The client's side of TLS over another transport, which it closes when it is closed. */
final class TlsTransport implements Transport {

    /** Room for the largest TLS record, encrypted or not. */
    private static final int RECORD_BYTES = 20 << 10;

    /** A record begins with its type, its version and its length. */
    private static final int HEADER_BYTES = 5;

    private static final int BUFFER_BYTES = 5 * RECORD_BYTES;

    /** The alerts about a certificate, as BoringSSL and the JDK name them. */
    private static final Pattern REFUSAL = Pattern.compile("(?i)alert.*(certificate|unknown_ca)");

    private final Transport socket;
    private final SSLEngine engine;
    private final ReentrantLock sending = new ReentrantLock();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final ByteBuffer outgoing;
    private final ByteBuffer incoming;
    private final ByteBuffer decrypted;
    private Optional<StorageException> failure = Optional.empty();

    private TlsTransport(Transport socket, SSLEngine engine) {
        this.socket = socket;
        this.engine = engine;
        this.outgoing = socket.allocate(BUFFER_BYTES);
        this.incoming = socket.allocate(BUFFER_BYTES).flip();
        this.decrypted = socket.allocate(RECORD_BYTES).flip();
    }

    /**
     * Performs the TLS handshake. If the server refuses the client's certificate, TLS 1.3 reports
     * that only at the first receive. After a failure, the caller closes the socket.
     */
    static TlsTransport start(Transport socket, SSLEngine engine) {
        TlsTransport transport = new TlsTransport(socket, engine);
        try {
            transport.sendAll(ByteBuffer.allocate(0));
            while (engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
                transport.advance();
            }
            return transport;
        } catch (StorageException e) {
            ReferenceCountUtil.release(engine);
            throw e;
        }
    }

    @Override
    public void sendAll(ByteBuffer... buffers) {
        long left = 0;
        for (ByteBuffer buffer : buffers) {
            left += buffer.remaining();
        }
        sending.lock();
        try {
            do {
                left -= checked(engine.wrap(buffers, outgoing)).bytesConsumed();
                if (left == 0 || outgoing.remaining() < RECORD_BYTES) {
                    socket.sendAll(outgoing.flip());
                    outgoing.clear();
                }
            } while (left > 0);
        } catch (SSLException e) {
            throw failed(e);
        } finally {
            outgoing.clear();
            sending.unlock();
        }
    }

    @Override
    public void receiveSome(ByteBuffer into) {
        if (failure.isPresent()) {
            throw failure.get();
        }
        int start = into.position();
        while (into.position() == start) {
            if (decrypted.hasRemaining()) {
                int count = Math.min(decrypted.remaining(), into.remaining());
                into.put(decrypted.slice(decrypted.position(), count));
                decrypted.position(decrypted.position() + count);
            } else if (into.remaining() >= RECORD_BYTES) {
                advance(into);
            } else {
                advance();
            }
        }
        // Records that have already arrived save the caller a call each.
        try {
            while (into.remaining() >= RECORD_BYTES && hasWholeRecord()) {
                advance(into);
            }
        } catch (StorageException e) {
            failure = Optional.of(e); // the caller gets the bytes before it first
        }
    }

    private boolean hasWholeRecord() {
        return incoming.remaining() >= HEADER_BYTES
                && incoming.remaining() - HEADER_BYTES
                        >= incoming.getChar(incoming.position() + HEADER_BYTES - Character.BYTES);
    }

    private void advance() {
        try {
            advance(decrypted.compact());
        } finally {
            decrypted.flip();
        }
    }

    /** Decrypts what has arrived or, if that is not possible, does what the engine waits for. */
    private void advance(ByteBuffer into) {
        SSLEngineResult result;
        try {
            result = checked(engine.unwrap(incoming, into));
        } catch (SSLException e) {
            throw failed(e);
        }
        if (result.bytesConsumed() > 0 || result.bytesProduced() > 0) {
            return;
        }
        switch (result.getHandshakeStatus()) {
            case NEED_WRAP -> sendAll(ByteBuffer.allocate(0));
            case NEED_UNWRAP, NOT_HANDSHAKING -> fill();
            case NEED_TASK, NEED_UNWRAP_AGAIN, FINISHED -> {}
        }
    }

    private void fill() {
        try {
            socket.receiveSome(incoming.compact());
        } finally {
            incoming.flip();
        }
    }

    /** Runs the tasks that an operation has left, and throws if the engine cannot continue. */
    private SSLEngineResult checked(SSLEngineResult result) throws SSLException {
        if (result.getHandshakeStatus() == HandshakeStatus.NEED_TASK) {
            Runnable task;
            while ((task = engine.getDelegatedTask()) != null) {
                task.run();
            }
        }
        if (result.getStatus() == SSLEngineResult.Status.BUFFER_OVERFLOW) {
            throw new SSLException("a record is too long");
        }
        if (result.getStatus() == SSLEngineResult.Status.CLOSED && result.bytesProduced() == 0) {
            throw new StorageException(ErrorCode.UNAVAILABLE, "the server closed the connection");
        }
        return result;
    }

    private static StorageException failed(SSLException e) {
        Throwable cause = e.getCause() == null ? e : e.getCause();
        String reason = String.valueOf(cause.getMessage());
        String hint =
                REFUSAL.matcher(reason).find()
                        ? "the server refuses this process's certificate: "
                        : "";
        return new StorageException(ErrorCode.UNAVAILABLE, "TLS failed: " + hint + reason, e);
    }

    /** Sends no close_notify, which could block. NBD's own framing detects a truncated message. */
    @Override
    public void close() {
        if (!closed.getAndSet(true)) {
            socket.close();
            ReferenceCountUtil.release(engine);
        }
    }
}
