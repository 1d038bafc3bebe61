package io.ashlar.common.config;

import java.security.PublicKey;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A machine that has joined a cluster with the built-in certificate authority.
 *
 * @param key the {@link #fingerprint} of its public key, which a renewal does not change
 * @param agent the address of a member's agent
 * @param api the address of a member's management API, if it has one
 * @param volumes the patterns of the volumes that a host may use
 */
public record Machine(
        String name,
        Role role,
        String key,
        Optional<HostPort> agent,
        Optional<HostPort> api,
        List<String> volumes) {

    private static final int MAX_PATTERN_CHARACTERS = 1000;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
    private static final Pattern KEY = Pattern.compile("[0-9a-f]{64}");
    private static final Pattern VOLUMES = Pattern.compile("[A-Za-z0-9*][A-Za-z0-9._*-]*");
    private static final Pattern ADDRESS = Pattern.compile("[A-Za-z0-9._:-]{1,253}");

    /** What a machine may do. */
    public enum Role {
        /** Runs daemons, and has all rights. */
        MEMBER,
        /** Only uses volumes. */
        HOST;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Checks the values. */
    public Machine {
        volumes = List.copyOf(volumes);
        require(
                NAME.matcher(name).matches(),
                "a machine's name has 1 to 63 letters, digits, '.', '_' or '-', and begins with a letter or digit");
        require(isFingerprint(key), "a key's fingerprint has 64 hexadecimal digits");
        require(agent.isPresent() || role == Role.HOST, "a member needs an address");
        for (HostPort address : Stream.concat(agent.stream(), api.stream()).toList()) {
            require(role == Role.MEMBER, "a host runs no daemons, so it takes no address");
            require(
                    ADDRESS.matcher(address.host()).matches()
                            && !address.isWildcard()
                            && address.port() > 0,
                    "other machines cannot connect to " + address);
        }
        checkVolumes(role, volumes);
    }

    /** Throws {@link IllegalArgumentException} unless this role can have these patterns. */
    public static void checkVolumes(Role role, List<String> volumes) {
        require(
                role == Role.HOST || volumes.isEmpty(),
                "--volumes is only for hosts: a member can use all volumes");
        for (String pattern : volumes) {
            require(
                    VOLUMES.matcher(pattern).matches(),
                    "'%s' is not a volume's name, in which '*' may stand for any text"
                            .formatted(pattern));
        }
        require(
                String.join(",", volumes).length() <= MAX_PATTERN_CHARACTERS,
                "a host's patterns have at most %s characters in all"
                        .formatted(MAX_PATTERN_CHARACTERS));
    }

    private static void require(boolean valid, String otherwise) {
        if (!valid) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    /** Returns the SHA-256 of a key's SubjectPublicKeyInfo, in hexadecimal. */
    public static String fingerprint(PublicKey key) {
        return Fingerprint.of(key.getEncoded());
    }

    /** Whether a text has the form of a fingerprint. */
    public static boolean isFingerprint(String text) {
        return KEY.matcher(text).matches();
    }

    public boolean isMember() {
        return role == Role.MEMBER;
    }

    /** Whether the machine may read and write the volume of this name. */
    public boolean mayUse(String volume) {
        return isMember()
                || volumes.stream().anyMatch(pattern -> new Glob(pattern).matches(volume));
    }

    Machine withKey(String other) {
        return new Machine(name, role, other, agent, api, volumes);
    }

    /** Returns a copy with other patterns. */
    public Machine withVolumes(List<String> patterns) {
        return new Machine(name, role, key, agent, api, patterns);
    }

    /** Returns the components on one line, with "-" for an empty one. */
    public String text() {
        return String.join(
                " ",
                name,
                role.toString(),
                key,
                agent.map(HostPort::toString).orElse("-"),
                api.map(HostPort::toString).orElse("-"),
                volumes.isEmpty() ? "-" : String.join(",", volumes));
    }

    /** The inverse of {@link #text}. It ignores further words, which a later release may add. */
    public static Machine parse(String line) {
        String[] words = line.split(" +", -1);
        require(words.length >= 6, "a machine's line is incomplete");
        return new Machine(
                words[0],
                Role.valueOf(words[1].toUpperCase(Locale.ROOT)),
                words[2],
                given(words[3]).map(HostPort::parse),
                given(words[4]).map(HostPort::parse),
                givenList(words[5]));
    }

    static List<String> givenList(String word) {
        return given(word).map(all -> List.of(all.split(",", -1))).orElse(List.of());
    }

    static Optional<String> given(String word) {
        return word.equals("-") ? Optional.empty() : Optional.of(word);
    }
}
