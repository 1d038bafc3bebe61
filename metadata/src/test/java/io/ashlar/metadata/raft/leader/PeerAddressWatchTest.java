package io.ashlar.metadata.raft.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.raft.leader.PeerAddressWatch.Contact;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests when the connection to a peer with a DNS name is replaced. */
final class PeerAddressWatchTest implements PeerAddressWatch.Network {

    private final PeerAddressWatch watch = new PeerAddressWatch(this);
    private HostPort other = new HostPort("m2.example", 1);
    private Optional<String> address = Optional.of("127.0.0.1");
    private Contact contact = Contact.ANSWERS;
    private boolean listening = true;
    private long now;
    private int reconnects;

    /** Returns the number of reconnects in some polls, which are a retry interval apart. */
    private int poll(int times) {
        reconnects = 0;
        for (int i = 0; i < times; i++) {
            now += PeerAddressWatch.RETRY_INTERVAL.toNanos();
            watch.poll(List.of(other), now);
        }
        return reconnects;
    }

    @Test
    void reconnectsOnceWhenTheAddressChanges() {
        assertEquals(0, poll(3));
        address = Optional.empty();
        assertEquals(0, poll(3));
        address = Optional.of("127.0.0.2");
        assertEquals(1, poll(3));
    }

    @Test
    void repeatsUntilAPeerThatListensAnswers() {
        assertEquals(0, poll(3));
        address = Optional.of("127.0.0.2");
        contact = Contact.UNUSED;
        assertEquals(1, poll(3));
        contact = Contact.SILENT;
        listening = false;
        assertEquals(0, poll(3));
        listening = true;
        assertEquals(3, poll(3));
        contact = Contact.ANSWERS;
        assertEquals(0, poll(3));
    }

    /** A reconnect would abort the transfer of a snapshot to a slow peer. */
    @Test
    void leavesAConnectionThatHasWorked() {
        assertEquals(0, poll(3));
        contact = Contact.SILENT;
        assertEquals(0, poll(3));
    }

    @Test
    void ignoresAPeerWithAnIpAddress() {
        other = new HostPort("127.0.0.1", 1);
        contact = Contact.SILENT;
        assertEquals(0, poll(3));
    }

    @Override
    public Optional<InetAddress> resolve(HostPort peer) {
        return address.map(InetAddress::ofLiteral);
    }

    @Override
    public boolean listens(HostPort peer) {
        return listening;
    }

    @Override
    public Contact contact(HostPort peer) {
        return contact;
    }

    @Override
    public void reconnect(HostPort peer) {
        reconnects++;
    }
}
