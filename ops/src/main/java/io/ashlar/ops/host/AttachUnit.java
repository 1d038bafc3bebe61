package io.ashlar.ops.host;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Polling;
import io.ashlar.ops.systemd.Systemctl;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** The systemd unit that keeps a volume attached. */
record AttachUnit(String name) {

    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

    static AttachUnit of(String volume) {
        return new AttachUnit("ashlar-attach@" + volume + ".service");
    }

    /** Returns when the device is attached. The unit itself would wait for the cluster for ever. */
    void start() {
        Systemctl.run("start", "--no-block", name);
        if (!Polling.until(START_TIMEOUT, () -> Systemctl.isActive(name))) {
            throw failure(ErrorCode.UNAVAILABLE, "has not started");
        }
    }

    /** Enables the unit, and makes systemd read {@code /etc/fstab} again. */
    void enable() {
        Systemctl.run("enable", "--no-reload", name);
        Systemctl.run("daemon-reload");
    }

    /**
     * Stops and disables the unit.
     *
     * @param attached whether the volume is attached; the stop leaves a device that is in use
     * @return false if the device was detached with an error, which a failed flush causes
     */
    boolean disable(BooleanSupplier attached) {
        boolean wasAttached = attached.getAsBoolean();
        Systemctl.run("stop", name);
        if (attached.getAsBoolean()) {
            start(); // with TLS, the device's users wait for the unit
            throw failure(
                    ErrorCode.IN_USE, "has not detached the volume, which may still be in use");
        }
        // 'systemctl stop' succeeds even if the unit's stop command has failed.
        boolean failed = wasAttached && Systemctl.attempt("is-failed", name);
        Systemctl.run("disable", "--no-reload", name);
        return !failed;
    }

    StorageException failure(ErrorCode code, String what) {
        return new StorageException(
                code, "%s %s; see 'journalctl -u %s'".formatted(name, what, name));
    }
}
