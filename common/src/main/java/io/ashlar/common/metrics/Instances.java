package io.ashlar.common.metrics;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Exports metrics for each object of one type, such as each volume. It is meant for objects whose
 * state only their own thread may read. That thread stores its latest samples here, so a metrics
 * scrape never has to wait for the thread. Only one thread may call {@code update}.
 */
public final class Instances<R extends Record> {

    private final Metrics metrics;
    private final String type;
    private final Class<R> shape;
    private final Map<String, AtomicReference<R>> last = new HashMap<>();

    /** Creates an empty set of objects. */
    public Instances(Metrics metrics, String type, Class<R> shape) {
        this.metrics = metrics;
        this.type = type;
        this.shape = shape;
    }

    /**
     * Replaces all samples, keyed by object name. Objects that are missing from the map are
     * unregistered.
     */
    public void update(Map<String, R> now) {
        Set<String> gone = new HashSet<>(last.keySet());
        gone.removeAll(now.keySet());
        for (String name : gone) {
            last.remove(name);
            metrics.hide(type, name);
        }
        now.forEach((name, reading) -> {
            AtomicReference<R> known = last.get(name);
            if (known == null) {
                AtomicReference<R> first = new AtomicReference<>(reading);
                last.put(name, first);
                metrics.show(type, name, shape, first::get);
            } else {
                known.set(reading);
            }
        });
    }
}
