package io.ashlar.dataplane.forward;

import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.HostIdentity;
import io.ashlar.dataplane.volume.HostPath;
import io.ashlar.dataplane.volume.PathLosses;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A host's path with its attachment. It answers a challenge only on command. */
final class ManualPath implements HostPath {

    final FailoverVolume volume;
    final List<State> states = new ArrayList<>();
    final Pair.Got<Done> arrival = new Pair.Got<>();
    private final HostIdentity host;
    private final boolean isNew;
    private final PathLosses losses;
    private Optional<Runnable> challenge = Optional.empty();
    int challenges;

    ManualPath(FailoverVolume volume, HostIdentity host, boolean isNew, PathLosses losses) {
        this.losses = losses;
        this.volume = volume;
        this.host = host;
        this.isNew = isNew;
    }

    @Override
    public HostIdentity host() {
        return host;
    }

    @Override
    public PathLosses losses() {
        return losses;
    }

    @Override
    public boolean isNew() {
        return isNew;
    }

    @Override
    public void challenge(Runnable answered) {
        challenges++;
        challenge = Optional.of(answered);
    }

    @Override
    public void changed(State state) {
        states.add(state);
    }

    State state() {
        return states.getLast();
    }

    /** Answers the latest challenge, which must exist. */
    void answer() {
        Runnable answered = challenge.orElseThrow();
        challenge = Optional.empty();
        answered.run();
    }

    /** Writes the volume's first byte. */
    Pair.Got<Done> write(int value) {
        Pair.Got<Done> got = new Pair.Got<>();
        volume.write(0, new byte[] {(byte) value}, false, got);
        return got;
    }

    Pair.Got<Done> flush() {
        Pair.Got<Done> got = new Pair.Got<>();
        volume.flush(got);
        return got;
    }
}
