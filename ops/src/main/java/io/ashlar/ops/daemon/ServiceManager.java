package io.ashlar.ops.daemon;

import io.ashlar.common.error.Reason;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notifies systemd, if it started this process (see sd_notify(3)). */
public final class ServiceManager {

    private static final Logger LOG = LoggerFactory.getLogger(ServiceManager.class);

    private ServiceManager() {}

    /**
     * Reports readiness by running {@code systemd-notify}, because the JDK has no Unix datagram
     * sockets. The unit needs {@code NotifyAccess=all} for that.
     */
    public static void ready() {
        if (System.getenv("NOTIFY_SOCKET") != null) {
            try {
                int code =
                        new ProcessBuilder("systemd-notify", "--ready")
                                .inheritIO()
                                .start()
                                .waitFor();
                if (code != 0) {
                    LOG.warn(
                            "cannot notify systemd that this process is ready: exit code {}", code);
                }
            } catch (IOException e) {
                LOG.warn("cannot notify systemd that this process is ready: {}", Reason.of(e));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
