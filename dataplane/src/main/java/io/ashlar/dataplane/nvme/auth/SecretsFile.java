package io.ashlar.dataplane.nvme.auth;

import io.ashlar.common.config.Reloadable;
import io.ashlar.common.config.TextFile;
import io.ashlar.common.crypt.KeySource;
import io.ashlar.common.id.NodeNqn;
import io.ashlar.common.id.Nqn;
import io.ashlar.common.psk.TlsKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Host secrets that are loaded from a file and can be reloaded. Thread-safe.
 *
 * <pre>
 * # host                   its secret      the controller's secret (optional)
 * nqn.2026-01.com.example  DHHC-1:01:...:  DHHC-1:01:...:
 * nqn.2026-01.com.example  NVMeTLSkey-1:01:...:
 * </pre>
 *
 * <p>A host may have two lines of each kind, so that its secret can be replaced without an outage.
 * Errors never quote a line, because any word of it may be a misplaced secret.
 */
public final class SecretsFile implements HostKeySource, Reloadable {

    private static final int MAX_LINES_PER_HOST = 2;
    private static final Duration SCRIPT_TIMEOUT = Duration.ofSeconds(30);
    private static final Pattern COMMENT = Pattern.compile("(^| )#.*");
    private static final Pattern SPACES = Pattern.compile(" +");

    private final Path path;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile Map<String, HostKeys> hosts;

    private SecretsFile(Path path) {
        this.path = path;
        this.hosts = read(path);
    }

    /**
     * Reads a file, or runs it if it is a script.
     *
     * @throws io.ashlar.common.error.StorageException {@code INVALID} naming the file and the line
     */
    public static SecretsFile open(Path path) {
        return new SecretsFile(path);
    }

    private static Map<String, HostKeys> read(Path path) {
        TextFile file = KeySource.read(path, SCRIPT_TIMEOUT);
        Map<String, HostKeys> hosts = new HashMap<>();
        Set<List<String>> pairs = new HashSet<>();
        for (int number = 1; number <= file.lines().size(); number++) {
            String line = COMMENT.matcher(file.lines().get(number - 1)).replaceFirst("").strip();
            if (line.isEmpty()) {
                continue;
            }
            String[] words = SPACES.split(line, -1);
            HostKeys known = hosts.merge(words[0], keys(file, number, words), HostKeys::and);
            if (Math.max(known.tls().size(), known.chap().size()) > MAX_LINES_PER_HOST) {
                throw file.wrong(
                        number, "is the third for its host; at most two of each kind are allowed");
            }
            // The host's secret selects the line, so the second would never be used.
            if (!pairs.add(List.of(words[0], words[1]))) {
                throw file.wrong(number, "repeats the host and the host secret of an earlier line");
            }
        }
        return hosts;
    }

    private static HostKeys keys(TextFile file, int line, String[] words) {
        boolean tls = words.length > 1 && words[1].startsWith(TlsKey.PREFIX);
        if (words.length < 2 || words.length > (tls ? 2 : 3) || !isHost(words[0])) {
            throw file.wrong(
                    line, "is not 'HOST-NQN SECRET [CONTROLLER-SECRET]' or 'HOST-NQN TLS-KEY'");
        }
        if (tls) {
            TlsKey key = parse(file, line, "TLS key", () -> TlsKey.parse(words[1]));
            return new HostKeys(List.of(key), List.of(), /* required= */ true);
        }
        Secret host = parse(file, line, "host secret", () -> Secret.parse(words[1]));
        Optional<Secret> controller =
                words.length == 3
                        ? Optional.of(
                                parse(
                                        file,
                                        line,
                                        "controller secret",
                                        () -> Secret.parse(words[2])))
                        : Optional.empty();
        return new HostKeys(
                List.of(),
                List.of(new Credentials(host, controller, /* managed= */ false)),
                /* required= */ true);
    }

    /** A name that is never looked up would leave the intended host without a secret. */
    private static boolean isHost(String word) {
        return Nqn.isValid(word)
                && !word.contains("DHHC-1:")
                && !word.contains(TlsKey.PREFIX)
                && NodeNqn.parse(word).isEmpty();
    }

    private static <T> T parse(TextFile file, int line, String what, Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            throw file.wrong(line, "has a " + what + " that " + e.getMessage());
        }
    }

    @Override
    public HostKeys keysOf(String host) {
        return hosts.getOrDefault(host, HostKeys.NONE);
    }

    @Override
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public String readAgain() {
        hosts = read(path);
        listeners.forEach(Runnable::run);
        return "the secrets of " + hosts.size() + " NVMe hosts in " + path;
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
