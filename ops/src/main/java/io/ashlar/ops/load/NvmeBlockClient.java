package io.ashlar.ops.load;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.nvmeclient.Controller;
import io.ashlar.ops.nvmeclient.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Sends requests through one NVMe controller, and repeats none.
 *
 * @param loop the loop of the controller's initiator
 * @param controller a connected controller
 */
public record NvmeBlockClient(Executor loop, Controller controller) implements BlockClient {

    @Override
    public CompletableFuture<?> read(long offset, byte[] into) {
        return controller.read(offset, into).thenAccept(NvmeBlockClient::check);
    }

    @Override
    public CompletableFuture<?> write(long offset, byte[] data) {
        return controller.write(offset, data, false).thenAccept(NvmeBlockClient::check);
    }

    @Override
    public CompletableFuture<?> flush() {
        return controller.flush().thenAccept(NvmeBlockClient::check);
    }

    private static void check(Status status) {
        if (!status.succeeded()) {
            throw new StorageException(ErrorCode.IO, "an NVMe command failed with " + status);
        }
    }
}
