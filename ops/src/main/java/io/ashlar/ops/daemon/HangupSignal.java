package io.ashlar.ops.daemon;

import io.ashlar.common.config.Reloadable;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads a daemon's files, such as certificates and keys, on SIGHUP. Each file is reloaded
 * independently: if one is invalid, its previous content stays in use, and the others are still
 * reloaded.
 */
public final class HangupSignal {

    private static final Logger LOG = LoggerFactory.getLogger(HangupSignal.class);

    private HangupSignal() {}

    /** Installs the handler, so that SIGHUP reloads these files instead of ending the process. */
    public static void reads(List<? extends Reloadable> files) {
        reads(() -> files);
    }

    /** For a process whose files change while it runs. */
    public static void reads(Supplier<List<? extends Reloadable>> files) {
        try {
            handle(() -> readAgain(files.get()));
        } catch (ReflectiveOperationException e) {
            LOG.warn(
                    "cannot handle SIGHUP, so it will terminate this process instead of reloading"
                            + " files: {}",
                    Reason.of(e));
        }
    }

    /**
     * Uses sun.misc.Signal, the JDK's only signal API, by reflection. A direct reference causes a
     * compiler warning that cannot be suppressed.
     */
    private static void handle(Runnable action) throws ReflectiveOperationException {
        Class<?> signal = Class.forName("sun.misc.Signal");
        Class<?> handler = Class.forName("sun.misc.SignalHandler");
        MethodHandle run =
                MethodHandles.lookup()
                        .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
                        .bindTo(action);
        signal.getMethod("handle", signal, handler)
                .invoke(
                        null,
                        signal.getConstructor(String.class).newInstance("HUP"),
                        MethodHandleProxies.asInterfaceInstance(
                                handler, MethodHandles.dropArguments(run, 0, signal)));
    }

    /**
     * Reloads each file. Errors are logged, and the daemon keeps running. Each signal has its own
     * thread, and a slow reload must not replace the result of a later one.
     */
    static synchronized void readAgain(List<? extends Reloadable> files) {
        if (files.isEmpty()) {
            LOG.info("SIGHUP: no files to reload");
        }
        for (Reloadable file : files) {
            try {
                LOG.info("SIGHUP: now in use: {}", file.readAgain());
            } catch (StorageException e) {
                LOG.error(
                        "SIGHUP: cannot reload {}, keeping the previous version: {}",
                        file,
                        e.getMessage());
            }
        }
    }
}
