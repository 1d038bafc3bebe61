package io.ashlar.ops.cli.session;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Marks a command whose operation can take minutes or more. It gets the {@code WaitOptions}, and
 * reads the user's choice from {@code Session.newWait}.
 */
@Retention(RetentionPolicy.RUNTIME)
public @interface LongRunning {

    /** Completes the help text "Waits until". */
    String until();

    /** Whether the command waits by default. */
    boolean waits() default true;

    /** The default of {@code --timeout}; empty for no limit. */
    String timeout() default "";

    /**
     * Whether the command's own process does the work, instead of the cluster. It then has no
     * timeout, and {@code --no-wait} runs it as a {@code BackgroundCommand}.
     */
    boolean local() default false;
}
