/**
 * The interface between mirrors and storage devices.
 *
 * <p>A mirror submits a {@link StoreRequest} to a {@link DeviceStore} and receives a {@link
 * StoreAnswer}. The requests of one mirror take effect in order. The package {@code store.log}
 * implements the interface on files.
 */
@NullMarked
package io.ashlar.dataplane.store;

import org.jspecify.annotations.NullMarked;
