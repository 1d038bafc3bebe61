package io.ashlar.dataplane.coordinator;

import io.ashlar.metadata.api.Command;

/** A port for tests that ignore a coordinator's snapshots, state changes and events. */
interface QuietPort extends CoordinatorPort {

    @Override
    default void taken(Command.SnapshotTaken snapshot) {}

    @Override
    default void advance(Command.AdvanceSnapshot step) {}

    @Override
    default void giveUp(Command.GiveUpSnapshot snapshot) {}

    @Override
    default void serving() {}

    @Override
    default void resigned(String why) {}

    @Override
    default void noted(Note note) {}
}
