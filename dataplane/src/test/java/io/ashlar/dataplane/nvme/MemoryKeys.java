package io.ashlar.dataplane.nvme;

import io.ashlar.common.psk.TlsKey;
import io.ashlar.dataplane.nvme.auth.HostKeySource;
import io.ashlar.dataplane.nvme.auth.HostKeys;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** The keys of {@link HostPdus#HOST}. They count as loaded once they are set. */
public final class MemoryKeys implements HostKeySource {

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile Optional<HostKeys> keys = Optional.empty();

    public void set(HostKeys next) {
        keys = Optional.of(next);
        listeners.forEach(Runnable::run);
    }

    public void set(TlsKey... tls) {
        set(new HostKeys(List.of(tls), List.of(), /* required= */ true));
    }

    @Override
    public HostKeys keysOf(String host) {
        return keys.filter(_ -> host.equals(HostPdus.HOST)).orElse(HostKeys.NONE);
    }

    @Override
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public boolean isLoaded() {
        return keys.isPresent();
    }
}
