package io.ashlar.ops.daemon;

import io.ashlar.common.config.Reloadable;
import java.util.List;

/** What a daemon tells whoever runs it: systemd, or the agent. */
public interface Lifecycle {
    /** For a daemon that has its own process. */
    Lifecycle OWN_PROCESS =
            new Lifecycle() {
                @Override
                public void reloads(List<? extends Reloadable> files) {
                    HangupSignal.reads(files);
                }

                @Override
                public void ready() {
                    ServiceManager.ready();
                }
            };

    /** Names the files that SIGHUP reloads. */
    void reloads(List<? extends Reloadable> files);

    /** Announces that the daemon serves. */
    void ready();
}
