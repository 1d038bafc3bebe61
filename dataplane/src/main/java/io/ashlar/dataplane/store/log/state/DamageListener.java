package io.ashlar.dataplane.store.log.state;

import io.ashlar.common.id.MirrorId;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells the scrub which pages to verify. Recovery can find damage before a scrub exists, so it
 * keeps the pages until then. Thread-safe.
 */
public final class DamageListener {

    /** The maximum number of pages with bad blocks that are remembered for one device. */
    public static final int MAX_PAGES = 16_384;

    private record Page(MirrorId mirror, int number) {}

    private final Set<Page> early = new LinkedHashSet<>();
    private @Nullable ObjIntConsumer<MirrorId> listener;

    public synchronized void set(ObjIntConsumer<MirrorId> scrub) {
        listener = scrub;
        early.forEach(page -> scrub.accept(page.mirror, page.number));
        early.clear();
    }

    public synchronized void suspect(MirrorId mirror, int page) {
        if (listener != null) {
            listener.accept(mirror, page);
        } else if (early.size() < MAX_PAGES) {
            early.add(new Page(mirror, page));
        }
    }
}
