package io.ashlar.ops.kubernetes.nfs;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.ashlar.ops.json.Json;
import io.ashlar.ops.kubernetes.client.Metadata;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/**
 * The state of a shared volume while it is published to nodes. The controller keeps it in a
 * ConfigMap, which the NFS server reads. One that {@link #isUnused} is being removed, and never
 * gets another client.
 *
 * @param id distinguishes the successive shares of a volume and of its clones; the time of its
 *     creation, in ms since 1970
 * @param version starts at {@code id}, and increases with each change of the clients
 * @param address the address of its Service; empty until that exists
 * @param mountOptions those of the server's file system
 * @param clients by the names of their nodes
 * @param lostNodes former clients that may return with the share still mounted. Their requests
 *     would block forever unless a server at the same address refused them
 */
public record Share(
        String volume,
        long id,
        long version,
        String address,
        List<String> mountOptions,
        Map<String, Client> clients,
        List<String> lostNodes) {

    /** The name of the ConfigMap's entry, and so of the server's file. */
    public static final String FILE = "share.json";

    /**
     * A node that may mount the share.
     *
     * @param number the version that added it
     * @param addresses all of the node's IP addresses, because the one that the server sees depends
     *     on the network plugin and on the server's node
     */
    public record Client(String nodeId, long number, boolean readOnly, List<String> addresses) {
        /** Admits only IP addresses, because they become part of Ganesha's configuration. */
        public Client {
            addresses = addresses.stream().map(Share::normalize).distinct().sorted().toList();
        }
    }

    public Share {
        mountOptions = List.copyOf(mountOptions);
        clients = Collections.unmodifiableMap(new TreeMap<>(clients));
        lostNodes = lostNodes.stream().distinct().sorted().toList();
    }

    /** Returns a share that has no clients and no address yet. */
    public static Share of(String volume, long id, List<String> mountOptions) {
        return new Share(volume, id, id, "", mountOptions, Map.of(), List.of());
    }

    @JsonIgnore
    public boolean isUnused() {
        return clients.isEmpty() && lostNodes.isEmpty();
    }

    /**
     * Returns the short form of an IP address. Other text is an {@code IllegalArgumentException}.
     */
    public static String normalize(String address) {
        return NetUtil.toAddressString(InetAddress.ofLiteral(address));
    }

    public static Share parse(String text) {
        return Metadata.parse(text, Share.class);
    }

    public String text() {
        return Json.line(this);
    }

    /** Adds a node, or changes its addresses. */
    public Share with(String node, String nodeId, boolean readOnly, List<String> addresses) {
        long number =
                Optional.ofNullable(clients.get(node)).map(Client::number).orElse(version + 1);
        Map<String, Client> next = new TreeMap<>(clients);
        next.put(node, new Client(nodeId, number, readOnly, addresses));
        return withClients(next);
    }

    /** Removes the nodes that match. */
    public Share without(BiPredicate<String, Client> removed) {
        Map<String, Client> next = new TreeMap<>(clients);
        next.entrySet().removeIf(each -> removed.test(each.getKey(), each.getValue()));
        return withClients(next);
    }

    private Share withClients(Map<String, Client> next) {
        return next.equals(clients)
                ? this
                : new Share(volume, id, version + 1, address, mountOptions, next, lostNodes);
    }

    public Share withLostNodes(List<String> nodes) {
        return new Share(volume, id, version, address, mountOptions, clients, nodes);
    }

    public Share at(String serviceAddress) {
        return new Share(volume, id, version, serviceAddress, mountOptions, clients, lostNodes);
    }
}
