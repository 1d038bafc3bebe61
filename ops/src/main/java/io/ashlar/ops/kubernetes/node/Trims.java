package io.ashlar.ops.kubernetes.node;

import io.ashlar.common.config.Period;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.ops.kubernetes.node.MountTable.Mounted;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs {@code fstrim} on the writable file systems of this node's volumes. A trim keeps its mount
 * busy, so it is killed before the volume is unmounted. Thread-safe.
 */
public final class Trims {

    private static final Logger LOG = LoggerFactory.getLogger(Trims.class);

    /** The exit code after SIGKILL. */
    private static final int KILLED = 128 + 9;

    /** Starts the trim of a mount point. */
    interface Starter {
        Process start(Path mountPoint) throws IOException;
    }

    /**
     * The parts of the node that trims use.
     *
     * @param volumes lists the attached volumes
     * @param devices returns the device of an attached volume
     * @param lazyUnmount detaches a mount that is busy
     */
    public record Host(
            Supplier<List<String>> volumes,
            Function<String, Optional<Path>> devices,
            Supplier<MountTable> mounts,
            Starter starter,
            Consumer<Path> lazyUnmount) {

        public static Host local(Supplier<List<String>> volumes, Disks disks) {
            return new Host(
                    volumes,
                    volume -> disks.find(volume).map(Disks.Disk::device),
                    MountTable::read,
                    at ->
                            new ProcessBuilder("fstrim", "--verbose", at.toString())
                                    .redirectErrorStream(true)
                                    .start(),
                    FileSystems::unmountLazily);
        }
    }

    /**
     * Limits on waiting for a trim.
     *
     * @param turn after this time, the next volume's trim starts although this one still runs
     * @param exit the time that a killed trim gets to exit
     */
    public record Timeouts(Duration turn, Duration exit) {
        public static final Timeouts DEFAULT =
                new Timeouts(Duration.ofMinutes(1), Duration.ofSeconds(5));
    }

    private record Trim(Path mountPoint, Process process) {}

    private final Host host;
    private final Timeouts timeouts;
    private final Map<String, Trim> started = new HashMap<>();
    private final Set<String> paused = new HashSet<>();

    public Trims(Host host, Timeouts timeouts) {
        this.host = host;
        this.timeouts = timeouts;
    }

    /**
     * Returns the times at which a node trims. They follow the clock, so that restarts do not
     * postpone them, and differ between nodes.
     */
    public static Recurrence times(Period every, String node) {
        return new Recurrence(every, Math.floorMod(node.hashCode() * 7919L, every.seconds()));
    }

    /** Trims all volumes at each of these times, until the thread is interrupted. */
    public void repeat(Recurrence times) {
        try {
            while (true) {
                long now = System.currentTimeMillis();
                Thread.sleep(times.next(now) - now);
                trimAll();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    void trimAll() throws InterruptedException {
        List<String> volumes;
        try {
            volumes = host.volumes().get();
        } catch (StorageException e) {
            LOG.warn("cannot list the volumes to trim: {}", e.getMessage());
            return;
        }
        for (String volume : volumes) {
            try {
                trim(volume);
            } catch (StorageException | IOException e) {
                LOG.warn("cannot trim volume '{}': {}", volume, e.getMessage());
            }
        }
    }

    private void trim(String volume) throws IOException, InterruptedException {
        Optional<Path> device = host.devices().apply(volume);
        Optional<Process> begun =
                device.isPresent() ? start(volume, device.get()) : Optional.empty();
        if (begun.isEmpty()) {
            return;
        }
        Process process = begun.get();
        if (!process.waitFor(timeouts.turn())) {
            LOG.warn("the trim of volume '{}' is slow, and continues in the background", volume);
            return;
        }
        if (process.exitValue() == KILLED) {
            return; // killing it has closed its output
        }
        String output =
                new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (process.exitValue() == 0) {
            LOG.info("trimmed volume '{}': {}", volume, output);
        } else {
            LOG.warn(
                    "the trim of volume '{}' ended with code {}: {}",
                    volume,
                    process.exitValue(),
                    output);
        }
    }

    /** Reads the mounts under the lock, so that none is unmounted before its trim is known. */
    private synchronized Optional<Process> start(String volume, Path device) throws IOException {
        started.values().removeIf(trim -> !trim.process().isAlive());
        MountTable mounts = host.mounts().get();
        if (paused.contains(volume) || started.containsKey(volume) || mounts.hasNode(device)) {
            return Optional.empty();
        }
        Optional<Path> mountPoint =
                mounts.rows().stream()
                        .filter(mount -> mount.isOf(device) && !mount.readOnly())
                        .filter(mount -> mounts.at(mount.at()).equals(Optional.of(mount)))
                        .map(Mounted::at)
                        .findFirst();
        if (mountPoint.isEmpty()) {
            return Optional.empty();
        }
        Process process = host.starter().start(mountPoint.get());
        started.put(volume, new Trim(mountPoint.get(), process));
        return Optional.of(process);
    }

    /** Kills all trims, because the next node plugin would not know that they keep mounts busy. */
    public synchronized void killAll() {
        started.values().forEach(trim -> trim.process().destroyForcibly());
    }

    /** Kills the trim of a volume, and starts no other until the result is closed. */
    synchronized Pause pause(String volume) {
        paused.add(volume);
        Optional<Trim> trim = Optional.ofNullable(started.get(volume));
        trim.ifPresent(running -> running.process().destroyForcibly());
        return new Pause(volume, trim);
    }

    /** The time in which a volume is being unmounted. */
    final class Pause implements AutoCloseable {
        private final String volume;
        private final Optional<Trim> killed;

        private Pause(String volume, Optional<Trim> killed) {
            this.volume = volume;
            this.killed = killed;
        }

        /** Unmounts the path lazily if the trim uses it, and is blocked in the kernel. */
        void release(Path mountPoint) {
            if (killed.filter(trim -> trim.mountPoint().equals(mountPoint) && !exits(trim))
                            .isPresent()
                    && host.mounts().get().at(mountPoint).isPresent()) {
                LOG.warn("the trim of volume '{}' hangs; unmounting it lazily", volume);
                host.lazyUnmount().accept(mountPoint);
            }
        }

        private boolean exits(Trim trim) {
            try {
                return trim.process().waitFor(timeouts.exit());
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return false;
            }
        }

        @Override
        public void close() {
            synchronized (Trims.this) {
                paused.remove(volume);
            }
        }
    }
}
