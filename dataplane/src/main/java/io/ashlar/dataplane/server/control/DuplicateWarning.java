package io.ashlar.dataplane.server.control;

import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.message.FromPeer;
import io.ashlar.dataplane.message.ToPeer;
import io.ashlar.dataplane.net.LinkHandler;
import io.ashlar.dataplane.net.PeerLink;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ServerRow;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/**
 * Notifies a running server that a second process tried to register under the same server name and
 * was refused. The refused process sends this warning, so that the conflict appears in the logs of
 * both processes.
 */
public final class DuplicateWarning implements LinkHandler<ToPeer, FromPeer> {
    private static final long TIMEOUT_SECONDS = 2;

    private final CompletableFuture<Boolean> over = new CompletableFuture<>();

    private DuplicateWarning() {}

    /**
     * Connects to the process that is registered under this server's name. {@link IncomingLinks} in
     * that process logs the connection as a duplicate.
     *
     * @param connect a function that opens a link, and returns an action that closes it
     */
    public static void send(
            MetadataClient client,
            ServerId self,
            BiFunction<ServerRow, LinkHandler<ToPeer, FromPeer>, Runnable> connect) {
        if (client.ask(new Query.ListServers()) instanceof Answer.Servers found) {
            found.servers().stream()
                    .filter(row -> row.id().equals(self))
                    .forEach(row -> {
                        DuplicateWarning warning = new DuplicateWarning();
                        Runnable close = connect.apply(row, warning);
                        warning.over
                                .completeOnTimeout(false, TIMEOUT_SECONDS, TimeUnit.SECONDS)
                                .join();
                        close.run();
                    });
        }
    }

    @Override
    public void up(PeerLink<ToPeer> link) {
        over.complete(true);
    }

    @Override
    public void received(PeerLink<ToPeer> link, FromPeer message) {}

    @Override
    public void failed(String reason) {
        over.complete(false);
    }

    @Override
    public void down(PeerLink<ToPeer> link, String reason) {}
}
