package io.ashlar.metadata.model;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The settings of a backup job. They contain no secret, because the tables can be exported as text.
 *
 * @param store the location of the backup store: a bucket, or a directory on the machines that run
 *     the job
 * @param keyFile the path of the store's encryption key on the machines that run the job; empty if
 *     the store is not encrypted
 * @param keep the retention policy, applied after a successful run
 */
public record BackupTask(String store, String keyFile, Keep keep) {
    /**
     * A retention policy: the number of most recent backups to keep, and the number of hours, days,
     * weeks and months for which to keep the newest backup. Zero turns a rule off, and a backup is
     * kept if any rule keeps it. Periods are in UTC, and weeks begin on Monday. Only periods that
     * have a backup are counted, so a long pause between backups does not make any of them expire.
     */
    public record Keep(int last, int hourly, int daily, int weekly, int monthly) {
        /** Keeps every backup. */
        public static final Keep ALL = new Keep(0, 0, 0, 0, 0);

        /** Returns the policy that keeps only this many of the newest backups. */
        public static Keep newest(int count) {
            return new Keep(count, 0, 0, 0, 0);
        }

        /** Whether a rule counts hours, days, weeks or months. */
        public boolean usesTime() {
            return !equals(newest(last));
        }

        /** Whether one of the numbers is negative. */
        public boolean hasNegativeCount() {
            return rules().values().stream().anyMatch(count -> count < 0);
        }

        /** Returns the number of each rule that is set, by the rule's name, finest first. */
        private Map<String, Integer> rules() {
            Map<String, Integer> rules = new LinkedHashMap<>();
            rules.put("last", last);
            rules.put("hourly", hourly);
            rules.put("daily", daily);
            rules.put("weekly", weekly);
            rules.put("monthly", monthly);
            rules.values().removeIf(count -> count == 0);
            return rules;
        }

        /** Describes the policy, as in {@code 5 last, 12 monthly}. */
        public String text() {
            return equals(ALL)
                    ? "all"
                    : rules().entrySet().stream()
                            .map(rule -> rule.getValue() + " " + rule.getKey())
                            .collect(Collectors.joining(", "));
        }
    }

    /** Returns the options with which a command line names the store and the retention. */
    String toOptions() {
        StringBuilder options = new StringBuilder(StoreReference.options(store, keyFile));
        keep.rules()
                .forEach((rule, count) ->
                        options.append(rule.equals("last") ? " --keep " : " --keep-" + rule + " ")
                                .append(count));
        return options.toString();
    }
}
