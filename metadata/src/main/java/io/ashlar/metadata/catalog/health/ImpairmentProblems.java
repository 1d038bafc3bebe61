package io.ashlar.metadata.catalog.health;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.Impairments;
import io.ashlar.metadata.model.ProbeReport;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Describes the impaired servers, network paths and metadata peers. */
final class ImpairmentProblems {

    private ImpairmentProblems() {}

    static List<Problem> find(Impairments found) {
        List<Problem> problems = new ArrayList<>();
        new TreeMap<>(found.servers())
                .forEach((server, fault) -> problems.add(describe(server, fault)));
        found.paths().forEach(path -> problems.add(describe(path)));
        found.slowPeers().stream().sorted().forEach(peer -> problems.add(slow(peer)));
        return problems;
    }

    private static Problem describe(ServerId server, Impairments.Fault fault) {
        String text =
                switch (fault.cause()) {
                    case STARVED_PROCESSOR ->
                            "is starved of processor time, and its threads wait %s ms to run: check the other programs of its machine, its CPU limit and its swapping"
                                    .formatted(fault.micros() / 1000);
                    case LARGE_PACKETS_LOST ->
                            "loses large packets, although small ones arrive: check the MTU of its network interface and its switch port";
                    case FLAPPING_LINK ->
                            "has a flapping network link, which breaks again and again: check its cable, its switch port and its bond";
                    case PACKET_LOSS ->
                            "has packet loss on its network link: check its cable, and the error counters of its interface and its switch port";
                    case SLOW_LINK ->
                            "has a slow network link, of about %s Mbit/s: check the negotiated speed of its interface, and its other traffic"
                                    .formatted(
                                            8L
                                                    * ProbeReport.PROBE_BYTES
                                                    / Math.max(1, fault.micros()));
                };
        ProblemKind kind =
                fault.cause() == Impairments.Cause.STARVED_PROCESSOR
                        ? ProblemKind.CPU_STARVED
                        : ProblemKind.FAULTY_LINK;
        return kind.of(server.name(), "server '%s' %s".formatted(server, text));
    }

    private static Problem describe(Impairments.Path path) {
        return ProblemKind.PATH_MTU.of(
                path.first() + "," + path.second(),
                "large packets are lost between the servers '%s' and '%s', although small ones arrive: check the MTU of their network interfaces, and of the switches between them"
                        .formatted(path.first(), path.second()));
    }

    private static Problem slow(String peer) {
        int at = peer.lastIndexOf('@');
        return ProblemKind.SLOW_PEER.of(
                at < 0 ? peer : peer.substring(0, at),
                "metadata peer %s stores log entries much later than the other peers: check its disk, its processor and its network"
                        .formatted(peer));
    }
}
