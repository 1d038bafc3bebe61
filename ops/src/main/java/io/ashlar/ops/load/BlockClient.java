package io.ashlar.ops.load;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** A connection to a volume. Requests are submitted on its loop, and complete there. */
public interface BlockClient {

    /** Returns the connection's event loop. */
    Executor loop();

    /** Fills an array from an offset in bytes. */
    CompletableFuture<?> read(long offset, byte[] into);

    /** Writes an array at an offset in bytes. */
    CompletableFuture<?> write(long offset, byte[] data);

    /** Makes all completed writes durable. */
    CompletableFuture<?> flush();
}
