package io.ashlar.ops.backup;

import io.ashlar.common.error.StorageException;
import io.ashlar.ops.cluster.PartialFailure;
import io.ashlar.ops.tool.IfEnded;
import java.util.function.Consumer;

/**
 * Deletes the volume that was created for a restore if the restore fails or is interrupted, so that
 * no partly restored volume is left behind.
 *
 * @param deletion deletes the volume, or throws
 * @param errors receives a message for the user if the deletion fails during JVM shutdown
 */
record NewVolumeGuard(String name, Runnable deletion, Consumer<String> errors) {

    /**
     * Runs the writer, and deletes the volume if that fails or the JVM shuts down.
     *
     * @throws StorageException with the writer's failure, even if the deletion fails too
     */
    void fill(Runnable writer) {
        try (IfEnded _ = new IfEnded(this::onShutdown)) {
            writer.run();
        } catch (RuntimeException | OutOfMemoryError e) { // clean up after any failure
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
