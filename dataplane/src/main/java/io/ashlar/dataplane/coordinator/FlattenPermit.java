package io.ashlar.dataplane.coordinator;

import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;

/** Asks the metadata leader for the space of one flatten. Used on the volume's loop. */
public interface FlattenPermit {

    /** The state of a request. */
    sealed interface Verdict {

        /** The flatten may copy while its devices keep this much free space. */
        record Granted(long headroomBytes) implements Verdict {}

        /** The space is not granted, or not yet. */
        record Waiting() implements Verdict {}

        /** No leader grants space, so the flatten must judge the free space by itself. */
        record Unmanaged() implements Verdict {}
    }

    /** The permit of a flatten that has no leader to ask. */
    FlattenPermit UNMANAGED =
            new FlattenPermit() {
                @Override
                public Verdict ask(List<Long> bytesByExtent) {
                    return new Verdict.Unmanaged();
                }

                @Override
                public void release() {}
            };

    /** The permit of a copy whose space the devices have reserved for it. */
    FlattenPermit RESERVED =
            new FlattenPermit() {
                @Override
                public boolean needsCount() {
                    return false;
                }

                @Override
                public Verdict ask(List<Long> bytesByExtent) {
                    return new Verdict.Granted(0);
                }

                @Override
                public void release() {}
            };

    /** Whether the copy must count its blocks first, to ask for their space. */
    default boolean needsCount() {
        return true;
    }

    /** Returns the function for the space of a block, while the volume is compressed. */
    default Optional<ToIntFunction<byte[]>> storedSize() {
        return Optional.empty();
    }

    /**
     * States the space that the copy still needs in each extent, and returns the latest verdict at
     * once.
     */
    Verdict ask(List<Long> bytesByExtent);

    /** Withdraws the request, if there is one. */
    void release();
}
