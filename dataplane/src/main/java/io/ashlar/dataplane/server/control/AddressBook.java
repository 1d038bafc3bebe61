package io.ashlar.dataplane.server.control;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.message.FromPeer;
import io.ashlar.dataplane.message.ToPeer;
import io.ashlar.dataplane.net.Endpoint;
import io.ashlar.dataplane.net.LinkHandler;
import io.ashlar.dataplane.net.PeerConnector;
import io.ashlar.dataplane.net.PeerTarget;
import io.ashlar.dataplane.shard.PeerDialer;
import io.ashlar.metadata.model.ServerRow;
import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the addresses of the other servers, as last read from the metadata group, and opens
 * connections to them. When a server's address changes, the connections to that server are reopened
 * at the new address. Thread-safe.
 */
public final class AddressBook implements PeerDialer {

    private final Endpoint endpoint;
    private final Map<ServerId, HostPort> addresses = new HashMap<>();
    private List<ServerRow> known = List.of();
    private IntConsumer serverCount = _ -> {};
    private final Set<Dial> dials = new LinkedHashSet<>();

    public AddressBook(Endpoint endpoint) {
        this.endpoint = endpoint;
    }

    /** Sets the receiver of the number of servers, which is called at each update. */
    public synchronized void onUpdate(IntConsumer receiver) {
        serverCount = receiver;
    }

    /** Takes a new copy of the {@code servers} table. */
    synchronized void update(List<ServerRow> servers) {
        known = List.copyOf(servers);
        serverCount.accept(servers.size());
        for (ServerRow row : servers) {
            HostPort before = addresses.put(row.id(), row.peerAddress());
            if (!row.peerAddress().equals(before)) {
                dials.stream()
                        .filter(dial -> dial.server.equals(row.id()))
                        .forEach(dial -> dial.at(row.peerAddress()));
            }
        }
    }

    /** Returns the {@code servers} table as last read. */
    public synchronized List<ServerRow> known() {
        return known;
    }

    @Override
    public synchronized Runnable dial(
            ServerId server, int shard, EventLoop loop, LinkHandler<ToPeer, FromPeer> handler) {
        Dial dial = new Dial(server, shard, loop, handler);
        dials.add(dial);
        HostPort address = addresses.get(server);
        if (address != null) {
            dial.at(address);
        } // otherwise update() dials once the address is known
        return dial::close;
    }

    private final class Dial {

        private final ServerId server;
        private final int shard;
        private final EventLoop loop;
        private final LinkHandler<ToPeer, FromPeer> handler;
        private @Nullable PeerConnector connector;

        Dial(ServerId server, int shard, EventLoop loop, LinkHandler<ToPeer, FromPeer> handler) {
            this.server = server;
            this.shard = shard;
            this.loop = loop;
            this.handler = handler;
        }

        void at(HostPort address) {
            if (connector != null) {
                connector.close();
            }
            connector =
                    new PeerConnector(
                            loop, endpoint, new PeerTarget(server, address, shard), handler);
            connector.start();
        }

        void close() {
            synchronized (AddressBook.this) {
                dials.remove(this);
                if (connector != null) {
                    connector.close();
                }
            }
        }
    }
}
