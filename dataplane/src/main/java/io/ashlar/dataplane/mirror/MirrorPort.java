package io.ashlar.dataplane.mirror;

import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import java.util.function.Consumer;

/**
 * Gives a {@link Mirror} access to the clock, the network and its device. All calls and callbacks
 * run on the mirror's thread.
 */
public interface MirrorPort {

    /** The monotonic clock, in nanoseconds. */
    long now();

    /** Sends a reply over {@code link}. The reply is dropped if that link has closed. */
    void say(long link, FromMirror reply);

    /** Submits a request to the mirror's device. Requests take effect in submission order. */
    void submit(StoreRequest request, Consumer<StoreAnswer> answer);

    /** Returns the free space of the mirror's device, in bytes. */
    long roomBytes();

    /** Calls {@link Mirror#tick()} at or soon after {@code nanos}. */
    void wakeAt(long nanos);
}
