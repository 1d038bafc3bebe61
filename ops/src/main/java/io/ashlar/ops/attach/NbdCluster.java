package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.Opener;
import io.ashlar.dataplane.nbd.protocol.OwnerOption;
import io.ashlar.dataplane.volume.OwnerRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A cluster as a host sees it: servers that speak NBD. Any of them passes on an owner's requests,
 * so a host needs no access to the metadata group. Thread-safe.
 */
public final class NbdCluster {
    /** A server answers a poll within 5 s. While it is silent, no volume is frozen. */
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(8);

    private final NbdConnector connector;
    private final Function<String, List<HostPort>> addresses;

    /** The server that has answered last, which saves most lookups. */
    private volatile Optional<HostPort> last = Optional.empty();

    /**
     * Creates a cluster.
     *
     * @param addresses gives the servers for an export, best first; for the empty name in any order
     */
    public NbdCluster(NbdConnector connector, Function<String, List<HostPort>> addresses) {
        this.connector = connector;
        this.addresses = addresses;
    }

    public NbdConnector connector() {
        return connector;
    }

    /** Returns the servers for an export, best first. */
    public List<HostPort> servers(String export) {
        return addresses.apply(export);
    }

    /** Returns the same servers, without TLS. */
    NbdCluster plain() {
        return new NbdCluster(NbdConnector.PLAIN, addresses);
    }

    /**
     * Makes an opener a volume's owner, and returns the export to attach. A repetition returns the
     * same one. It is the volume's name if the volume gets no owner.
     *
     * @throws StorageException {@code IN_USE}, naming the holder, if another client has the volume
     */
    public String take(String volume, Opener opener, boolean migration) {
        return ask(new OwnerRequest.Take(volume, opener, migration)).stream()
                .findFirst()
                .orElse(volume);
    }

    /** Gives back an export of {@link #take}, unless another opener has it by now or it is gone. */
    public void release(String export, Opener opener) {
        try {
            var _ = ask(new OwnerRequest.Release(export, opener));
        } catch (StorageException e) {
            if (e.code() != ErrorCode.NOT_FOUND) {
                throw e;
            }
        }
    }

    /**
     * Sends a request to one server after the other, and returns the first answer.
     *
     * @throws StorageException {@code UNAVAILABLE} if none has answered; any other code is final
     */
    public List<String> ask(OwnerRequest request) {
        String export = request instanceof OwnerRequest.OfExport one ? one.export() : "";
        List<String> failures = new ArrayList<>();
        Optional<HostPort> first = last;
        Optional<List<String>> answer = first.flatMap(server -> ask(server, request, failures));
        if (answer.isPresent()) {
            return answer.get();
        }
        last = Optional.empty();
        for (HostPort server : servers(export)) {
            answer = first.equals(Optional.of(server)) ? answer : ask(server, request, failures);
            if (answer.isPresent()) {
                last = Optional.of(server);
                return answer.get();
            }
        }
        throw ServerLink.notServed(export, failures);
    }

    private Optional<List<String>> ask(
            HostPort server, OwnerRequest request, List<String> failures) {
        try (NbdConnector.Connection<SocketWire> connection = connector.connect(server)) {
            if (request instanceof OwnerRequest.AwaitFreezes) {
                connection.socket().setTimeout(POLL_TIMEOUT);
            }
            OwnerOption option = OwnerOption.of(request);
            return Optional.of(
                    new NbdHandshake(connection.wire()).lines(option.code(), option.data()));
        } catch (StorageException e) {
            if (e.code() == ErrorCode.IN_USE || e.code() == ErrorCode.NOT_FOUND) {
                throw e;
            }
            failures.add(server + ": " + e.getMessage());
            return Optional.empty();
        }
    }
}
