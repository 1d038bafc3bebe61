package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Remedy;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.health.Overview;
import io.ashlar.ops.volume.Conditions;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.TestInfo;

/** Finds advice in the output of commands, and carries it out. */
public abstract class Remedies extends OnFakeSite {

    /** The kinds of findings whose remedy a test carries out. */
    @Retention(RetentionPolicy.RUNTIME)
    public @interface Covers {
        /** Simple names of the records in {@code Cause}. */
        String[] causes() default {};

        VolumeFault.Kind[] faults() default {};

        ProblemKind[] problems() default {};
    }

    public static final String RESTART = "(?:[Rr]estart|Start|[Bb]ring back) (server-\\d)";

    private static final Pattern COMMAND = Pattern.compile("'ashlar ((?:\\\\.|[^'\\\\])+)'");

    /** The kinds of the faults and problems that existed while a finding was printed. */
    private final Set<Object> seen = new HashSet<>();

    @AfterEach
    void theTestHasProducedWhatItCovers(TestInfo test) {
        Covers covers = test.getTestMethod().orElseThrow().getAnnotation(Covers.class);
        if (covers != null) {
            assertTrue(
                    seen.containsAll(List.of(covers.faults()))
                            && seen.containsAll(List.of(covers.problems())),
                    seen::toString);
        }
    }

    /** Returns the finding or warning with this phrase that a command prints. */
    public Advice finding(String line, String phrase) {
        Answer.Status status = (Answer.Status) site.ask(new Query.ShowStatus());
        Stream.concat(status.problems().stream(), status.reminders().stream())
                .forEach(problem -> seen.add(ProblemKind.withId(problem.kind()).orElseThrow()));
        ((Answer.Balance) site.ask(new Query.ShowBalance(false)))
                .problems()
                .forEach(problem -> seen.add(ProblemKind.withId(problem.kind()).orElseThrow()));
        Conditions.of(
                        site,
                        site.catalog.tables().volumes().rows().stream().map(VolumeRow::id).toList())
                .values()
                .forEach(condition -> condition.faults().forEach(fault -> seen.add(fault.kind())));
        assertAdviceHasItsRemedies();
        String printed = ashlar(line);
        COMMAND.matcher(printed).results().forEach(command -> assertComplete(command.group(1)));
        return new Advice(
                line,
                phrase,
                Stream.of(printed.split("\n(?!    )"))
                        .filter(text -> text.contains(phrase))
                        .findFirst()
                        .orElseThrow(
                                () -> new AssertionError("no '" + phrase + "' in:\n" + printed)));
    }

    /** Each command for which the console has a control is also a value, and the reverse. */
    private void assertAdviceHasItsRemedies() {
        Overview.ask(site, List::of).troubles().stream()
                .flatMap(explanation -> explanation.findings().stream())
                .forEach(finding -> {
                    String text = finding.why().isEmpty() ? finding.what() : finding.todo();
                    assertEquals(
                            COMMAND.matcher(text)
                                    .results()
                                    .filter(command -> isAction(command.group(1)))
                                    .map(MatchResult::group)
                                    .collect(Collectors.toSet()),
                            finding.remedies().stream()
                                    .map(Remedy::toString)
                                    .collect(Collectors.toSet()),
                            text);
                });
    }

    private static boolean isAction(String command) {
        return Stream.of(Remedy.Action.values())
                .map(action -> new Remedy(action, Collections.nCopies(action.arity(), "X")))
                .map(remedy -> remedy.toString().replace("X", "(?:\\\\.|\\S)+"))
                .anyMatch(("'ashlar " + command + "'")::matches);
    }

    public void assertComplete(String command) {
        assertFalse(command.matches(".*\\b[A-Z]{2,}\\b.*"), () -> "a placeholder in: " + command);
        String[] words = words(command);
        assertDoesNotThrow(() -> commands(words).parseArgs(words), command);
    }

    public void assertHealthy() {
        assertContains(ashlar("explain"), "the cluster is healthy");
    }

    /** One printed finding. */
    public final class Advice {
        private final String line;
        private final String phrase;
        public final String text;

        private Advice(String line, String phrase, String text) {
            this.line = line;
            this.phrase = phrase;
            this.text = text;
        }

        /** Returns the first quoted command that begins with these words. */
        public String command(String start) {
            return commands(start).getFirst();
        }

        public List<String> commands(String start) {
            List<String> found =
                    COMMAND.matcher(text)
                            .results()
                            .map(command -> command.group(1))
                            .filter(command -> command.startsWith(start))
                            .toList();
            assertFalse(found.isEmpty(), () -> "no command '" + start + "' in:\n" + text);
            return found;
        }

        public Advice run(String start) {
            ashlar(command(start));
            return this;
        }

        /** Does a physical step for each match of the pattern, whose last group is its subject. */
        public Advice perform(String pattern, Consumer<String> step) {
            List<MatchResult> found = Pattern.compile(pattern).matcher(text).results().toList();
            assertFalse(found.isEmpty(), () -> "no '" + pattern + "' in:\n" + text);
            found.forEach(match -> step.accept(match.group(match.groupCount())));
            return this;
        }

        /** Checks that the finding asks for nothing, and lets the cluster work. */
        public Advice await() {
            assertFalse(text.contains("to do"), text);
            site.coordinator.paused = false;
            site.settle();
            return this;
        }

        public void assertGone() {
            String printed = ashlar(line);
            assertFalse(printed.contains(phrase), printed);
        }
    }
}
