package io.ashlar.metadata.model;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.ShellWord;
import io.ashlar.common.id.NodeNqn;
import java.util.List;

/**
 * The paths of one NVMe host to a volume or snapshot that is published to it.
 *
 * @param name the volume's name, or {@code VOLUME@SNAPSHOT}
 * @param paths those that discovery lists, best first, and then any others that the host has
 */
public record HostPaths(String name, String host, State state, List<PathCondition> paths) {

    /** Summarizes the paths. */
    public enum State {
        /** The host has as many live paths as discovery lists. */
        HEALTHY,
        /** It is connected, and has fewer. */
        DEGRADED,
        /** Its last path ended with its server, and it has not connected since. */
        LOST,
        /** It has not connected, has disconnected, or is switched off. */
        DISCONNECTED,
        /** The state depends on a server that has not reported. */
        UNKNOWN
    }

    /** Copies the list. */
    public HostPaths {
        paths = List.copyOf(paths);
    }

    /** Returns the paths in this state. */
    public List<PathCondition> in(PathCondition.State wanted) {
        return paths.stream().filter(path -> path.state() == wanted).toList();
    }

    /** Returns the number of paths that the host should have. */
    public int wanted() {
        return (int) paths.stream().filter(PathCondition::listed).count();
    }

    /** Returns the number of paths that can carry I/O now. */
    public int usable() {
        return (int) paths.stream().filter(PathCondition::isUsable).count();
    }

    /** Returns the paths on which the host has not authenticated, although it has a secret. */
    public List<PathCondition> unauthenticated() {
        return paths.stream().filter(PathCondition::lacksAuthentication).toList();
    }

    /** Says how the host gets the listed paths, with a live server's address for discovery. */
    public String connectAdvice(HostPort address) {
        if (NodeNqn.isNodeId(host)) {
            return "wait two minutes for the node's CSI plugin to connect, then check its log, and that the node reaches "
                    + address;
        }
        return "on the host, run 'nvme connect-all -t tcp -a %s -s %s -q %s --ctrl-loss-tmo -1', with its secret if it has one%s"
                .formatted(
                        ShellWord.of(address.host()),
                        address.port(),
                        ShellWord.of(host),
                        state == State.LOST
                                ? "; if it no longer uses the disk, run 'ashlar volume unpublish %s --host %s'"
                                        .formatted(ShellWord.of(name), ShellWord.of(host))
                                : "");
    }

    /** Says how the host authenticates on its paths. */
    public static String authenticationAdvice() {
        return "on the host, replace each controller that has no secret by one from 'nvme connect --dhchap-secret SECRET --duplicate-connect', and run 'nvme reset' for the others, one at a time (install/nvme-security.md has the steps)";
    }
}
