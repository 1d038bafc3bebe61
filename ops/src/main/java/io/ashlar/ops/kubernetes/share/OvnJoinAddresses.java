package io.ashlar.ops.kubernetes.share;

import io.ashlar.ops.json.Json;
import io.ashlar.ops.kubernetes.client.Metadata;
import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The addresses from which a node reaches Services under OVN-Kubernetes. Its gateway router
 * translates the node's connections to an address in the join subnet, which no interface of the
 * node has. A pod's connections to a cluster IP do not pass that router.
 */
final class OvnJoinAddresses {

    private static final String BY_NETWORK = "k8s.ovn.org/node-gateway-router-lrp-ifaddrs";
    private static final String OF_DEFAULT_NETWORK = "k8s.ovn.org/node-gateway-router-lrp-ifaddr";
    private static final String NODE_ID = "k8s.ovn.org/node-id";

    private OvnJoinAddresses() {}

    /**
     * Returns the join addresses of a node; none with another network plugin.
     *
     * @param interfaces the addresses of the node's interfaces
     */
    static List<String> of(JsonNode node, List<String> interfaces) {
        List<String> annotated =
                Stream.of(json(node, BY_NETWORK).path("default"), json(node, OF_DEFAULT_NETWORK))
                        .flatMap(JsonNode::valueStream)
                        .map(cidr -> cidr.asString("").replaceFirst("/\\d+$", ""))
                        .filter(text ->
                                NetUtil.isValidIpV4Address(text)
                                        || NetUtil.isValidIpV6Address(text))
                        .toList();
        return annotated.isEmpty() ? derived(json(node, NODE_ID).asInt(0), interfaces) : annotated;
    }

    /**
     * Recent versions annotate only the node's id, which is its offset in the join subnet. This
     * assumes the default subnets, unless the node has an address near them: the join subnet has
     * then been moved, and the derived address could be a pod's.
     */
    private static List<String> derived(int id, List<String> interfaces) {
        if (id < 1 || id > 0xffff) {
            return List.of();
        }
        Stream.Builder<String> addresses = Stream.builder();
        if (noneIn("100.64.0.0/10", interfaces)) {
            addresses.add("100.64.%s.%s".formatted(id >> 8, id & 0xff));
        }
        if (noneIn("fd98::/16", interfaces)) {
            addresses.add("fd98::" + Integer.toHexString(id));
        }
        return addresses.build().toList();
    }

    private static boolean noneIn(String subnet, List<String> addresses) {
        IpSubnetFilterRule rule = new IpSubnetFilterRule(subnet, IpFilterRuleType.ACCEPT);
        return addresses.stream()
                .map(InetAddress::ofLiteral)
                .filter(address -> address.getHostAddress().contains(":") == subnet.contains(":"))
                .noneMatch(address -> rule.matches(new InetSocketAddress(address, 0)));
    }

    /** An annotation that cannot be read must not keep the node's other addresses out. */
    private static JsonNode json(JsonNode node, String annotation) {
        return Json.treeOrMissing(
                Metadata.annotation(node, annotation).getBytes(StandardCharsets.UTF_8));
    }
}
