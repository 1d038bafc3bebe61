package io.ashlar.dataplane.shard;

import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.lease.ControlPlane;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.VolumeView;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A metadata group that never answers. */
class SilentControlPlane implements ControlPlane {

    @Override
    public void submit(Command command, Consumer<Answer> answer) {}

    @Override
    public void advance(Command.AdvanceSnapshot step, Consumer<Answer> answer) {}

    @Override
    public void propose(
            Command.MemberChange change,
            BiConsumer<Command.MemberChange, Answer.MemberResult> answer) {}

    @Override
    public void acquire(VolumeId volume, Consumer<Answer> answer) {}

    @Override
    public void read(VolumeId volume, Consumer<Optional<Optional<VolumeView>>> view) {}
}
