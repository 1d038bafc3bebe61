package io.ashlar.ops.cli.session;

import io.ashlar.common.config.Printable;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Prints a command's warnings to standard error, each one only once. With JSON output, warnings are
 * printed only after the command has succeeded, because programs parse the standard error of a
 * failed command as JSON. Thread-safe.
 */
public final class Warnings implements Consumer<String> {
    private final Session session;

    private final Set<String> seen = new LinkedHashSet<>();

    Warnings(Session session) {
        this.session = session;
    }

    @Override
    public synchronized void accept(String warning) {
        if (seen.add(warning) && session.format() == OutputFormat.TEXT) {
            print(warning);
        }
    }

    /** Returns the warnings so far. */
    public synchronized List<String> all() {
        return List.copyOf(seen);
    }

    public synchronized void succeeded() {
        if (session.format() != OutputFormat.TEXT) {
            seen.forEach(this::print);
        }
        seen.clear();
    }

    private void print(String warning) {
        session.err().println("ashlar: warning: " + Printable.lines(warning));
        session.err().flush();
    }
}
