package io.ashlar.ops.daemon;

import java.lang.management.ManagementFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.management.JMException;
import javax.management.JMRuntimeException;
import javax.management.ObjectName;

/**
 * Loads the directives for the JIT compiler that the launcher names. The JVM's own option for that
 * prints a line on standard output.
 */
public final class CompilerDirectives {
    private static final String FILE_PROPERTY = "ashlar.compiler.directives";

    /** A command that ends sooner need not pay for starting JMX. */
    private static final long DELAY_MILLIS = 1500;

    private CompilerDirectives() {}

    /** Returns at once. */
    public static void loadSoon() {
        String file = System.getProperty(FILE_PROPERTY);
        if (file != null) {
            CompletableFuture.delayedExecutor(DELAY_MILLIS, TimeUnit.MILLISECONDS)
                    .execute(() -> load(file));
        }
    }

    /** Returns the JVM's reply. A failure only costs time. */
    static String load(String file) {
        try {
            return String.valueOf(
                    ManagementFactory.getPlatformMBeanServer()
                            .invoke(
                                    new ObjectName("com.sun.management:type=DiagnosticCommand"),
                                    "compilerDirectivesAdd",
                                    new Object[] {new String[] {'"' + file + '"'}},
                                    new String[] {String[].class.getName()}));
        } catch (JMException | JMRuntimeException e) {
            return e.toString();
        }
    }
}
