package io.ashlar.ops.host;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Polling;
import io.ashlar.ops.attach.Attachment;
import io.ashlar.ops.attach.NbdDevice;
import io.ashlar.ops.systemd.Systemctl;
import io.ashlar.ops.tool.Tool;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** The systemd unit that keeps a volume attached. */
record AttachUnit(String volume, String name) {
    private static final String DETACH_VOLUME = "/usr/lib/ashlar/bin/detach-volume";

    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration RESTART_TIMEOUT = Duration.ofMinutes(1);

    static AttachUnit of(String volume) {
        return new AttachUnit(volume, "ashlar-attach@" + volume + ".service");
    }

    /** Returns when the device is attached. The unit itself would wait for the cluster for ever. */
    void start() {
        if (!startsWithin(START_TIMEOUT)) {
            throw failure(ErrorCode.UNAVAILABLE, "has not started");
        }
    }

    private boolean startsWithin(Duration timeout) {
        Systemctl.run("start", "--no-block", name);
        return Polling.until(timeout, () -> Systemctl.isActive(name));
    }

    /** Enables the unit, and makes systemd read {@code /etc/fstab} again. */
    void enable() {
        Systemctl.run("enable", "--no-reload", name);
        Systemctl.run("daemon-reload");
    }

    /**
     * Stops and disables the unit.
     *
     * @param attached finds the volume's device; the stop leaves a device that is in use
     * @return false if the device was detached with an error, which a failed flush causes
     */
    boolean disable(Supplier<Optional<NbdDevice>> attached) {
        boolean wasAttached = attached.get().isPresent();
        Systemctl.run("stop", name);
        Optional<NbdDevice> left = attached.get();
        // 'systemctl stop' succeeds even if the unit's stop command has failed.
        boolean flushed =
                left.isPresent()
                        ? detachLeft(left.get())
                        : !(wasAttached && Systemctl.attempt("is-failed", name));
        Systemctl.run("disable", "--no-reload", name);
        return flushed;
    }

    /**
     * Handles a device that the unit's stop has left. systemd skips the stop command of a unit that
     * cannot start, as after {@code ashlar release}.
     *
     * @return false if the device was detached after its flush had failed
     */
    private boolean detachLeft(NbdDevice device) {
        // With TLS, the device's users wait for the unit.
        if (startsWithin(RESTART_TIMEOUT)
                || !new Tool(DETACH_VOLUME, "ashlar").run("--used", volume).isBlank()) {
            throw failure(
                    ErrorCode.IN_USE, "has not detached the volume, which may still be in use");
        }
        Systemctl.run("stop", name);
        try {
            Attachment.end(device, /* evenInUse= */ false);
            return true;
        } catch (StorageException e) {
            if (e.code() != ErrorCode.IO) {
                throw e;
            }
            return false;
        }
    }

    StorageException failure(ErrorCode code, String what) {
        return new StorageException(
                code, "%s %s; see 'journalctl -u %s'".formatted(name, what, name));
    }
}
