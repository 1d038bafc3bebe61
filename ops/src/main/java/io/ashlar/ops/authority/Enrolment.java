package io.ashlar.ops.authority;

import io.ashlar.common.config.ClusterAddresses;
import io.ashlar.common.config.KeyState;
import io.ashlar.common.config.Machine;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.crypt.SealingKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.cluster.Arguments;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Fills a machine's TLS directory. The key is written first and the certificate last, so an
 * interrupted call can be repeated.
 */
public final class Enrolment {

    private static final Duration MAX_CLOCK_ERROR = Duration.ofMinutes(5);
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(90);

    private static final Instant EARLIEST_TIME = Instant.parse("2026-01-01T00:00:00Z");

    private Enrolment() {}

    /** Creates the authority, the sealing key and the first member. No daemon needs to run. */
    public static void createAuthority(Path path, Applicant first, Duration lifetime) {
        createAuthority(path, first, lifetime, Instant.now());
    }

    static void createAuthority(Path path, Applicant first, Duration lifetime, Instant now) {
        if (now.isBefore(EARLIEST_TIME)) {
            throw StorageException.invalid(
                    "this machine's clock is wrong, because it shows %s: set it, for example with 'timedatectl set-ntp true'"
                            .formatted(now));
        }
        TlsDirectory directory = new TlsDirectory(path);
        PublicKey key = directory.createKey();
        Machine machine = first.as(Machine.Role.MEMBER, key);
        if (!directory.has(MachineList.FILE) && !directory.has(TlsDirectory.CERTIFICATE)) {
            KeyFiles.Key authority = KeyFiles.generate(KeyState.CLUSTER_CA, now);
            MachineList list = firstList(authority.fingerprint(), lifetime, machine);
            directory.createAuthority(Machine.Role.MEMBER, authority);
            directory.createAuthority(
                    Machine.Role.HOST, KeyFiles.generate(KeyState.CLIENT_CA, now));
            if (!directory.has(SealingKey.FILE)) {
                directory.write(SealingKey.FILE, SealingKey.generate());
            }
            directory.write(MachineList.FILE, list.text());
        }
        Machine listed = directory.self();
        if (!listed.equals(machine)
                || directory.machines().lifetimeMillis() != lifetime.toMillis()) {
            throw new StorageException(
                    ErrorCode.ALREADY_EXISTS,
                    "%s already belongs to %s '%s' of a cluster: repeat its name, addresses and certificate lifetime, or use another directory"
                            .formatted(path, listed.role(), listed.name()));
        }
        directory.install(directory.issue(machine, key, first.names(), now), now);
    }

    private static MachineList firstList(String authority, Duration lifetime, Machine first) {
        long millis = TimeUnit.MILLISECONDS.convert(lifetime);
        return Arguments.checked(() -> new MachineList(1, authority, millis, List.of(first)));
    }

    /**
     * Checks the port, the cluster and the clock, without sending the secret.
     *
     * @return the address of this machine from which the cluster was reached
     */
    public static InetAddress check(JoinToken token) {
        return check(token, InstantSource.system());
    }

    static InetAddress check(JoinToken token, InstantSource clock) {
        return AgentClient.firstSuccess(token.contacts(), contact -> check(token, contact, clock));
    }

    private static InetAddress check(
            JoinToken token, JoinToken.Contact contact, InstantSource clock) {
        try (AgentConnection agent = new AgentConnection(contact.address(), JOIN_TIMEOUT)) {
            Map<String, String> hello = agent.hello();
            if (!Fields.get(hello, "authority").startsWith(token.authority())) {
                throw new StorageException(
                        ErrorCode.WRONG_CLUSTER,
                        "the token is of another cluster than the machine at %s: create one there with 'ashlar machine token'"
                                .formatted(contact.address()));
            }
            agent.verify(List.of(contact.key()));
            long ahead = clock.millis() - Long.parseLong(Fields.get(hello, "now-millis"));
            long limit =
                    Math.min(
                            MAX_CLOCK_ERROR.toMillis(),
                            Long.parseLong(Fields.get(hello, "lifetime-millis")) / 4);
            if (Math.abs(ahead) > limit) {
                throw new StorageException(
                        ErrorCode.INVALID,
                        "this machine's clock is %d s %s that of %s, and certificates allow %d s: set the clocks, for example with 'timedatectl set-ntp true'"
                                .formatted(
                                        Math.abs(ahead) / 1000,
                                        ahead > 0 ? "ahead of" : "behind",
                                        contact.address().host(),
                                        limit / 1000));
            }
            return agent.localAddress();
        }
    }

    /** Calls a route for machines that have not joined yet. The token stays unused. */
    public static Map<String, String> ask(
            JoinToken token, String path, Map<String, String> fields) {
        Map<String, String> request = new HashMap<>(fields);
        request.put("secret", token.secret());
        return post(token, Pem.newKey(), path, request);
    }

    private static Map<String, String> post(
            JoinToken token, KeyPair key, String path, Map<String, String> request) {
        return AgentClient.firstSuccess(
                token.contacts(),
                contact -> {
                    var _ = check(token, contact, InstantSource.system());
                    try (AgentConnection agent =
                            new AgentConnection(contact.address(), JOIN_TIMEOUT)) {
                        return agent.post(List.of(contact.key()), key, path, request);
                    }
                });
    }

    /**
     * Joins a cluster. On return, every member that can be reached accepts the machine.
     *
     * @param replaces the name of a dead member, which is revoked in the same step
     */
    public static ClusterAddresses join(
            Path path, JoinToken token, Applicant applicant, Optional<String> replaces) {
        if (MachineList.in(path)
                .filter(list -> !list.authority().startsWith(token.authority()))
                .isPresent()) {
            throw new StorageException(
                    ErrorCode.WRONG_CLUSTER,
                    "the token is of another cluster than the one that this machine has joined, whose files are in "
                            + path);
        }
        TlsDirectory directory = new TlsDirectory(path);
        if (directory.has(TlsDirectory.CERTIFICATE)
                && directory.has("ca-key.pem") != (token.role() == Machine.Role.MEMBER)) {
            throw new StorageException(
                    ErrorCode.ALREADY_EXISTS,
                    "this machine has already joined in another role: to make it a %s, remove it from the cluster and delete %s"
                            .formatted(token.role(), path));
        }
        Map<String, String> request =
                Map.of(
                        "secret",
                        token.secret(),
                        "machine",
                        applicant.as(token.role(), directory.createKey()).text(),
                        "names",
                        String.join("\n", applicant.names()),
                        "replaces",
                        replaces.orElse(""));
        Map<String, String> reply = post(token, directory.key(), AgentClient.JOIN, request);
        TlsDirectory.sharedWith(token.role())
                .forEach(name -> directory.write(name, Fields.get(reply, name)));
        directory.update(reply);
        directory.install(Fields.get(reply, TlsDirectory.CERTIFICATE), Instant.now());
        return ClusterAddresses.in(path);
    }
}
