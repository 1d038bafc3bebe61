package io.ashlar.metadata.model;

import io.ashlar.common.config.ProcessRole;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The sender of a request to the metadata group.
 *
 * @param actor its name in the audit log
 * @param source its IP address; empty for the leader itself
 * @param roles the roles that limit it. It may do what all of them allow
 */
public record Caller(String actor, String source, Set<ProcessRole> roles) {

    /** The metadata leader, when it acts by itself. */
    public static final Caller LEADER = new Caller("cluster", "", Set.of());

    /** The actor of what the leader does for a schedule. */
    public static final String SCHEDULE = "schedule";

    /** Begins the actor of a request with an API token. */
    public static final String TOKEN = "token:";

    /** Copies the set. */
    public Caller {
        roles = Set.copyOf(roles);
    }

    /**
     * Describes the other end of a connection.
     *
     * @param user the user or the role that it has stated
     * @param certificate the common name of its certificate; empty without TLS
     * @param imposed the role of that certificate, which then replaces the user
     */
    public static Caller of(
            String user,
            Optional<ProcessRole> stated,
            String certificate,
            Optional<ProcessRole> imposed,
            String source) {
        // No user's name can look like a token or another machine.
        String name =
                imposed.or(() -> stated)
                        .map(ProcessRole::toString)
                        .orElseGet(() ->
                                user.isEmpty()
                                        ? "unknown"
                                        : Utf8.oneLine(user, 64).replaceAll("[@:]", "_"));
        return new Caller(
                certificate.isEmpty() ? name : name + "@" + certificate,
                source,
                Stream.concat(stated.stream(), imposed.stream()).collect(Collectors.toSet()));
    }

    /** Whether it works by the clock, and not at the request of a person or a program. */
    public boolean isAutomatic() {
        return equals(LEADER) || roles.equals(Set.of(ProcessRole.RUNNER));
    }
}
