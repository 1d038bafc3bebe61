package io.ashlar.ops.agent;

import io.ashlar.common.config.Reloadable;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.daemon.Lifecycle;
import io.ashlar.ops.systemd.Unit;
import io.ashlar.ops.systemd.UnitState;
import io.ashlar.ops.systemd.Units;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The daemons of the agent's machine: those that it runs in its own process, and systemd's units
 * for the others. Other machines control both in the same way. Thread-safe.
 */
public final class MachineUnits implements Units, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MachineUnits.class);
    private static final Path RUNTIME = Path.of("/run/ashlar-agent");

    /** Whether this process is the package's unit, which systemd starts again after an exit. */
    private static final boolean IS_UNIT =
            RUNTIME.toString().equals(System.getenv("RUNTIME_DIRECTORY"));

    private final Units systemd;
    private final Function<String, List<String>> mistakes;
    private final Map<Unit, HostedDaemon> hosted = new ConcurrentHashMap<>();

    /** {@code mistakes} checks the configuration file of the command with the given name. */
    public MachineUnits(Units systemd, Function<String, List<String>> mistakes) {
        this.systemd = systemd;
        this.mistakes = mistakes;
    }

    /** Starts a daemon in this process, unless its own unit runs. */
    public void host(Unit unit, Consumer<Lifecycle> command) {
        if (IS_UNIT && !claim(unit)) {
            LOG.warn("{} runs as its own unit: disable it, and restart the agent", unit.unitName());
            return;
        }
        HostedDaemon daemon = new HostedDaemon(unit.command(), command);
        hosted.put(unit, daemon);
        daemon.start();
    }

    /**
     * The daemon's unit does not start while the claim exists, and has a runtime directory while it
     * runs. systemd deletes the claim when the agent ends.
     */
    private static boolean claim(Unit unit) {
        Path claim = RUNTIME.resolve(unit.command());
        try {
            Files.writeString(claim, "");
            if (Files.exists(RUNTIME.resolveSibling(unit.unitName()))) {
                Files.delete(claim);
                return false;
            }
            return true;
        } catch (IOException e) {
            throw StorageException.io("cannot write " + claim, e);
        }
    }

    /** Returns the files that the daemons in this process reload on SIGHUP. */
    public List<Reloadable> reloadables() {
        return hosted.values().stream()
                .<Reloadable>flatMap(daemon -> daemon.files().stream())
                .distinct()
                .toList();
    }

    @Override
    public UnitState request(Action action, Unit unit) {
        HostedDaemon daemon = hosted.get(unit);
        if (daemon == null) {
            return systemd.request(action, unit);
        }
        switch (action) {
            case SHOW -> {}
            case START -> daemon.start();
            case STOP -> daemon.stop();
            case RESTART -> restartProcess();
        }
        return daemon.state();
    }

    /** Only a new process has new code and a new environment, and is rid of a stuck task. */
    private static void restartProcess() {
        if (!IS_UNIT) {
            throw new StorageException(
                    ErrorCode.INVALID, "only the unit ashlar-agent can restart itself");
        }
        LOG.info("exiting, so that systemd restarts the agent and its daemons");
        Thread.ofPlatform().start(() -> System.exit(0)); // the shutdown waits for this reply
    }

    @Override
    public List<String> mistakes(Unit unit) {
        return mistakes.apply(hosted.containsKey(unit) ? "agent" : unit.command());
    }

    @Override
    public void close() {
        hosted.values().forEach(HostedDaemon::stop);
    }
}
