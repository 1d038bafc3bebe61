package io.ashlar.ops.action;

import io.ashlar.common.error.StorageException;
import io.ashlar.ops.tool.IfEnded;
import java.util.function.Consumer;

/** A volume that a command has made and fills: unless it is filled to the end, it is deleted. */
final class NewVolumeGuard {

    private final String name;
    private final Runnable deletion;
    private final Consumer<String> errors;

    /**
     * Of one volume.
     *
     * @param deletion fails if the volume stays
     * @param errors are told what they have to do if the process is ended and the volume stays
     */
    NewVolumeGuard(String name, Runnable deletion, Consumer<String> errors) {
        this.name = name;
        this.deletion = deletion;
        this.errors = errors;
    }

    /**
     * Fills it.
     *
     * @throws StorageException with the first cause, also if the volume cannot be deleted either
     */
    void fill(Runnable writer) {
        try (IfEnded _ = new IfEnded(this::onShutdown)) {
            writer.run();
        } catch (RuntimeException | OutOfMemoryError e) { // whatever it is, nothing half-made stays
            try {
                deletion.run();
            } catch (StorageException notDeleted) {
                StorageException failure = PartialFailure.failure(e, leftover());
                failure.addSuppressed(notDeleted);
                throw failure;
            }
            throw e;
        }
    }

    private void onShutdown() {
        try {
            deletion.run();
        } catch (StorageException e) {
            errors.accept(e.getMessage() + "; " + leftover());
        }
    }

    private String leftover() {
        return "volume '%s' is only partly restored: delete it".formatted(name);
    }
}
