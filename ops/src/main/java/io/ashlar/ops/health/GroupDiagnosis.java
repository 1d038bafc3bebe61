package io.ashlar.ops.health;

import io.ashlar.metadata.raft.PeerState;
import io.ashlar.ops.report.Count;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Diagnoses the metadata group from the states that its peers report. */
public final class GroupDiagnosis {

    private GroupDiagnosis() {}

    /**
     * Explains a group that has a leader; empty if all its peers participate.
     *
     * @param members its peers, as {@code id@host:port}
     * @param states the states of the peers; some may be missing
     */
    static Optional<Explanation> of(List<String> members, List<PeerState> states) {
        Map<String, PeerState> down = new LinkedHashMap<>();
        for (String member : members) {
            String[] name = member.split("@", 2);
            states.stream()
                    .filter(peer -> peer.address().toString().equals(name[name.length - 1]))
                    .filter(peer -> !peer.votes())
                    .forEach(peer -> down.put(name[0], peer));
        }
        int spare = members.size() - down.size() - (members.size() / 2 + 1);
        if (down.isEmpty()) {
            return Optional.empty();
        }
        List<Finding> findings = new ArrayList<>();
        Urgency urgency = spare <= 0 ? Urgency.AT_RISK : Urgency.DEGRADED;
        down.forEach((name, peer) -> findings.add(absent(urgency, name, peer)));
        String outlook =
                spare <= 0
                        ? "If one more metadata peer fails, the group loses its quorum: no changes and no failovers. Healthy volumes would keep serving I/O."
                        : "The group tolerates the failure of "
                                + Count.of(spare, "more peer")
                                + ".";
        return Optional.of(Explanation.of("metadata group", findings, outlook));
    }

    private static Finding absent(Urgency urgency, String name, PeerState peer) {
        return new Finding(
                urgency,
                "%s at %s is not participating in the group".formatted(name, peer.address()),
                "it " + says(peer),
                "The other metadata peers continue without it.",
                remedy(peer));
    }

    /**
     * Explains a group that does not answer. It counts as stopped only if half of its peers are
     * known to be down: a peer that is merely silent may be working for everyone else.
     */
    public static Explanation silent(List<PeerState> states, String failure) {
        long down =
                states.stream()
                        .filter(peer ->
                                peer.role() == PeerState.Role.UNREACHABLE
                                        || peer.role() == PeerState.Role.NEW)
                        .count();
        String doing = "Volumes with healthy mirrors keep serving I/O.";
        Finding finding =
                2 * down < states.size() || states.isEmpty()
                        ? new Finding(
                                Urgency.UNKNOWN,
                                "the metadata group has not answered, so the state of the cluster is unknown",
                                failure,
                                doing,
                                "Try again. If this lasts, check the load, the network and the certificates of this machine and of the metadata peers, and start any peer that is down.")
                        : new Finding(
                                Urgency.STOPPED,
                                "metadata changes and failovers are not possible",
                                failure,
                                doing,
                                "Start the metadata peers that are down: the group needs a majority. If a majority is permanently lost, see 'ashlar metadata override --help'.");
        return Explanation.of("metadata group", List.of(finding));
    }

    private static String says(PeerState peer) {
        return switch (peer.role()) {
            case UNREACHABLE -> "cannot be reached: its process, machine or network is down";
            case SILENT -> "accepts connections but does not answer: it is frozen or busy";
            case REFUSING -> "does not accept the certificate: " + peer.says();
            case NEW -> "started with an empty disk and is catching up";
            case LEADER, FOLLOWER, BUSY -> peer.says();
        };
    }

    private static String remedy(PeerState peer) {
        return switch (peer.role()) {
            case UNREACHABLE ->
                    "Restart it. If its machine or disk is lost, run 'ashlar machine token' here, and 'ashlar join TOKEN --replace NAME' on a new machine. If a fourth member has joined already, run 'ashlar machine remove NAME' instead. In a cluster that 'ashlar init' has not set up, restart it with an empty --dir.";
            case SILENT -> "Check its machine, and restart the peer if it stays unresponsive.";
            case REFUSING ->
                    "Give it and this machine valid certificates from the same certificate authority.";
            case NEW, LEADER, FOLLOWER, BUSY -> "";
        };
    }
}
