package io.ashlar.dataplane.nvme.auth;

import io.ashlar.common.config.Reloadable;
import io.ashlar.common.config.TextFile;
import io.ashlar.common.crypt.KeySource;
import io.ashlar.common.id.NodeNqn;
import io.ashlar.common.id.Nqn;
import io.ashlar.dataplane.nvme.protocol.Authentication;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Host secrets that are loaded from a file and can be reloaded. Thread-safe.
 *
 * <pre>
 * # host                   its secret      the controller's secret (optional)
 * nqn.2026-01.com.example  DHHC-1:01:...:  DHHC-1:01:...:
 * </pre>
 *
 * <p>A host may have two lines, so that its secret can be replaced without an outage. Errors never
 * quote a line, because any word of it may be a misplaced secret.
 */
public final class SecretsFile implements HostSecrets, Reloadable {

    private static final int MAX_LINES_PER_HOST = 2;
    private static final Duration SCRIPT_TIMEOUT = Duration.ofSeconds(30);
    private static final Pattern COMMENT = Pattern.compile("(^| )#.*");
    private static final Pattern SPACES = Pattern.compile(" +");

    private final Path path;
    private final boolean required;
    private final SecureRandom random = new SecureRandom();
    private volatile Map<String, List<Credentials>> hosts;

    private SecretsFile(Path path, boolean required) {
        this.path = path;
        this.required = required;
        this.hosts = read(path);
    }

    /**
     * Reads a file, or runs it if it is a script.
     *
     * @param required whether hosts without a line are refused; otherwise they need no secret
     * @throws io.ashlar.common.error.StorageException {@code INVALID} naming the file and the line
     */
    public static SecretsFile open(Path path, boolean required) {
        return new SecretsFile(path, required);
    }

    private static Map<String, List<Credentials>> read(Path path) {
        TextFile file = KeySource.read(path, SCRIPT_TIMEOUT);
        Map<String, List<Credentials>> hosts = new HashMap<>();
        Set<List<String>> pairs = new HashSet<>();
        for (int number = 1; number <= file.lines().size(); number++) {
            String line = COMMENT.matcher(file.lines().get(number - 1)).replaceFirst("").strip();
            if (line.isEmpty()) {
                continue;
            }
            String[] words = SPACES.split(line, -1);
            if (words.length < 2 || words.length > 3 || !isHost(words[0])) {
                throw file.wrong(number, "is not 'HOST-NQN SECRET [CONTROLLER-SECRET]'");
            }
            List<Credentials> known = hosts.computeIfAbsent(words[0], _ -> new ArrayList<>());
            if (known.size() == MAX_LINES_PER_HOST) {
                throw file.wrong(number, "is the third for its host; at most two are allowed");
            }
            // The host's secret selects the line, so the second would never be used.
            if (!pairs.add(List.of(words[0], words[1]))) {
                throw file.wrong(number, "repeats the host and the host secret of an earlier line");
            }
            known.add(
                    new Credentials(
                            secret(file, number, "host", words[1]),
                            words.length == 3
                                    ? Optional.of(secret(file, number, "controller", words[2]))
                                    : Optional.empty()));
        }
        return hosts;
    }

    /** A name that is never looked up would leave the intended host without a secret. */
    private static boolean isHost(String word) {
        return Nqn.isValid(word) && !word.contains("DHHC-1:") && NodeNqn.parse(word).isEmpty();
    }

    private static Secret secret(TextFile file, int line, String owner, String text) {
        try {
            return Secret.parse(text);
        } catch (IllegalArgumentException e) {
            throw file.wrong(line, "has a " + owner + " secret that " + e.getMessage());
        }
    }

    @Override
    public Optional<Authentication> begin(String hostNqn, String subsystemNqn) {
        String host = NodeNqn.withoutNumber(hostNqn);
        // Discovery is open to all, because nvme-cli gives a discovery controller no secret.
        if (subsystemNqn.equals(Nqn.DISCOVERY) || (!required && !hosts.containsKey(host))) {
            return Optional.empty();
        }
        return Optional.of(
                new DhHmacChap(
                        hostNqn, subsystemNqn, () -> hosts.getOrDefault(host, List.of()), random));
    }

    @Override
    public boolean lacks(String hostNqn) {
        return required && !hosts.containsKey(NodeNqn.withoutNumber(hostNqn));
    }

    @Override
    public String readAgain() {
        hosts = read(path);
        return "the secrets of " + hosts.size() + " NVMe hosts in " + path;
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
