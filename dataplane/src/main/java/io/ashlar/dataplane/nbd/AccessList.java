package io.ashlar.dataplane.nbd;

import io.ashlar.common.config.CommonName;
import io.ashlar.common.config.Glob;
import io.ashlar.common.config.TextFile;
import io.ashlar.dataplane.nbd.protocol.Access;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An ordered list of access rules. The first matching rule decides; without a match, access is
 * denied.
 *
 * <pre>
 * # client   volume   access
 * db-1       db-*     rw
 * backup     *        ro
 * anonymous  public   ro
 * </pre>
 *
 * <p>A client is identified by the common name of its verified TLS certificate, and {@code
 * anonymous} is a client without one. {@code *} matches any characters, and {@code none} denies
 * access.
 */
public final class AccessList implements AccessRules {

    private static final String ANONYMOUS = "anonymous";
    private static final Map<String, Access> WORDS =
            Map.of("rw", Access.READ_WRITE, "ro", Access.READ_ONLY, "none", Access.NONE);
    private static final Pattern COMMENT = Pattern.compile("#.*");
    private static final Pattern SPACES = Pattern.compile("\\s+");

    /** One line of the list. */
    private record Rule(String pattern, Glob client, Glob volume, Access access) {

        Rule(String client, String volume, Access access) {
            this(client, new Glob(client), new Glob(volume), access);
        }

        boolean admitsAnonymousByWildcard() {
            return access != Access.NONE && pattern.contains("*") && fits("");
        }

        /** Only a pattern for all volumes matches the name {@code *}. */
        boolean decidesForAnonymous() {
            return fits("") && volume.matches("*");
        }

        /**
         * Returns whether the rule matches a client's common name, which is empty without a
         * certificate. A certificate with the common name "anonymous" matches no rule.
         */
        boolean fits(String name) {
            return name.isEmpty()
                    ? pattern.equalsIgnoreCase(ANONYMOUS) || client.matches(ANONYMOUS)
                    : !name.equals(ANONYMOUS) && client.matches(name);
        }
    }

    private final List<Rule> rules;

    private AccessList(List<Rule> rules) {
        this.rules = List.copyOf(rules);
    }

    /** Parses a file; see {@link AccessFile#open}. */
    public static AccessList of(TextFile file, boolean exposed) {
        List<Rule> rules = new ArrayList<>();
        for (int i = 0; i < file.lines().size(); i++) {
            String line = COMMENT.matcher(file.lines().get(i)).replaceFirst("").strip();
            if (!line.isEmpty()) {
                Rule rule = rule(file, i + 1, line);
                if (exposed
                        && rule.admitsAnonymousByWildcard()
                        && rules.stream().noneMatch(Rule::decidesForAnonymous)) {
                    throw file.wrong(
                            i + 1,
                            "also admits anyone who has no certificate: put 'anonymous * none' above it, or set 'nbd-tls = mutual', or on a private network 'trusted-network = true'");
                }
                rules.add(rule);
            }
        }
        return new AccessList(rules);
    }

    private static Rule rule(TextFile file, int number, String line) {
        List<String> words = List.of(SPACES.split(line, -1));
        Optional<Access> access =
                Optional.ofNullable(WORDS.get(words.getLast().toLowerCase(Locale.ROOT)));
        if (words.size() != 3 || access.isEmpty()) {
            throw file.wrong(
                    number, "is not 'CLIENT VOLUME rw', '... ro' or '... none': '" + line + "'");
        }
        return new Rule(words.get(0), words.get(1), access.get());
    }

    int size() {
        return rules.size();
    }

    @Override
    public Access access(Client client, String volume) {
        String name = client.certificate().flatMap(CommonName::of).orElse("");
        for (Rule rule : rules) {
            if (rule.fits(name) && rule.volume.matches(volume)) {
                return rule.access;
            }
        }
        return Access.NONE;
    }
}
