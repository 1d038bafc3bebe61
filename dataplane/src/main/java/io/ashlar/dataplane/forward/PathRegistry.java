package io.ashlar.dataplane.forward;

import io.ashlar.dataplane.message.PathStatus;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.HostIdentity;
import io.ashlar.dataplane.volume.HostLosses;

/**
 * One route's access to the lease holder's {@link ClaimTable}. Calls take effect in order. Runs on
 * the volume's loop.
 */
public interface PathRegistry {

    /** Receives the lease holder's messages for one path, possibly during a call of the path. */
    interface Listener {

        /** Called once for the registration, and then for every change. */
        void changed(PathStatus status);

        /** Called instead if the volume has too many paths. */
        void refused();
    }

    /** A path's entry in the table. It ends with the route at the latest. */
    interface Entry {

        /**
         * Adds the path to the table. Call it once, before the other methods.
         *
         * @param claimIfFree whether the path gets the host's claim at once if no path has it
         */
        void register(HostIdentity host, boolean claimIfFree, HostLosses losses);

        /** Requests the host's claim. The grant is a status with a new claim number. */
        void claim();

        /** Records that the host has received the report of this loss. */
        void told(long loss);

        /** Removes the path, and releases its claim. */
        void unregister();
    }

    /** Creates an entry that is not registered yet. */
    Entry entry(Listener listener);

    /**
     * Returns a view of the route's volume whose changes and flushes fail with {@code FENCED}
     * unless this claim is valid when they reach the lease holder.
     */
    AttachedVolume under(long claim);
}
