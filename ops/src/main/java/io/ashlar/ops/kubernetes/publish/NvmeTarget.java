package io.ashlar.ops.kubernetes.publish;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.NodeNqn;
import io.ashlar.common.id.PublishedName;
import io.ashlar.common.id.SubsystemNqn;
import io.ashlar.grpc.CallFailure;
import io.ashlar.ops.kubernetes.service.Requests;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The publish context of a volume that is published to an NVMe host. Kubernetes stores it for as
 * long as the volume is attached, so its keys never change.
 *
 * @param export the name of the publication, which tells it from a later one to the same host
 * @param uuid the UUID of the namespace
 * @param addresses the servers at the time of the publication
 */
public record NvmeTarget(
        String export, SubsystemNqn subsystem, UUID uuid, List<HostPort> addresses) {

    private static final String SUBSYSTEM = "subsystem";
    private static final String NAMESPACE_UUID = "uuid";
    private static final String ADDRESSES = "addresses";

    /** Copies the list. */
    public NvmeTarget {
        addresses = List.copyOf(addresses);
    }

    /** Whether a publish context is for an NVMe host. */
    static boolean isIn(Map<String, String> context) {
        return context.containsKey(SUBSYSTEM);
    }

    /** Parses a publish context. */
    public static NvmeTarget of(Map<String, String> context) {
        if (!isIn(context)) {
            throw new CallFailure(
                    Status.FAILED_PRECONDITION,
                    "the volume was published for NBD, but this node attaches with NVMe: publish it again");
        }
        return new NvmeTarget(
                PublishedName.of(required(context, Publishing.EXPORT))
                        .orElseThrow(() -> Requests.invalid("'export' names no publication"))
                        .toString(),
                SubsystemNqn.parse(required(context, SUBSYSTEM))
                        .orElseThrow(() -> Requests.invalid("'subsystem' is not an Ashlar NQN")),
                UUID.fromString(required(context, NAMESPACE_UUID)),
                Stream.of(required(context, ADDRESSES).split(",", -1))
                        .map(HostPort::parse)
                        .toList());
    }

    private static String required(Map<String, String> context, String key) {
        return Requests.required(context.getOrDefault(key, ""), key);
    }

    /** The host NQN with which a node uses this publication. */
    public String hostNqn(String node) {
        return new NodeNqn(node, PublishedName.of(export).orElseThrow().number()).toString();
    }

    public Map<String, String> context() {
        return Map.of(
                Publishing.EXPORT,
                export,
                SUBSYSTEM,
                subsystem.toString(),
                NAMESPACE_UUID,
                uuid.toString(),
                ADDRESSES,
                addresses.stream().map(HostPort::toString).collect(Collectors.joining(",")));
    }
}
