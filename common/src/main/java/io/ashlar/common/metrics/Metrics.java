package io.ashlar.common.metrics;

import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.jmx.JmxReporter;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import javax.management.InstanceNotFoundException;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/**
 * Holds the metrics of one process, and exports them through JMX. Thread-safe.
 *
 * <p>Process-wide metrics are in the {@linkplain #registry() registry}, with names such as {@code
 * nbd.requests.write}. Objects with many instances, such as volumes, have one MBean each ({@link
 * #show}), with a name such as {@code ashlar:type=volume,name="db"} that a scraper can split into
 * labels. A metric's name ends with its unit, if it has one.
 */
public final class Metrics implements AutoCloseable {

    /** The JMX domain of every Ashlar metric. */
    public static final String DOMAIN = "ashlar";

    private final MetricRegistry registry = new MetricRegistry();
    private final Map<ObjectName, RecordBean> shown = new HashMap<>();

    /** Created on export, because the first use of JMX takes a quarter of a second. */
    private Optional<JmxReporter> reporter = Optional.empty();

    private boolean closed;

    /** Creates a registry that is not exported until {@link #export()} is called. */
    public Metrics() {}

    /**
     * Starts the export through the platform's MBean server. Does nothing if it has already
     * started, or is closed.
     */
    public void export() {
        exportTo(ManagementFactory.getPlatformMBeanServer()); // slow, so outside the lock
    }

    private synchronized void exportTo(MBeanServer server) {
        if (closed || reporter.isPresent()) {
            return;
        }
        JmxReporter meters =
                JmxReporter.forRegistry(registry).registerWith(server).inDomain(DOMAIN).build();
        reporter = Optional.of(meters);
        meters.start();
        shown.forEach(this::register);
    }

    /** Returns the registry for process-wide metrics. */
    public MetricRegistry registry() {
        return registry;
    }

    /**
     * Registers the metrics of one object, and replaces any with the same type and name.
     *
     * @param name the object's name, which may contain any characters
     * @param reading the supplier of samples, which is called on every read, from any thread, and
     *     must not block
     */
    public synchronized <R extends Record> void show(
            String type, String name, Class<R> shape, Supplier<R> reading) {
        ObjectName object = objectName(type, name);
        hide(object);
        RecordBean bean = new RecordBean(shape, reading);
        shown.put(object, bean);
        if (reporter.isPresent()) {
            register(object, bean);
        }
    }

    /** Unregisters the metrics of one object. */
    public synchronized void hide(String type, String name) {
        hide(objectName(type, name));
    }

    private void hide(ObjectName object) {
        if (shown.remove(object) != null && reporter.isPresent()) {
            unregister(object);
        }
    }

    private static ObjectName objectName(String type, String name) {
        try {
            return new ObjectName(DOMAIN + ":type=" + type + ",name=" + ObjectName.quote(name));
        } catch (JMException e) {
            throw new IllegalArgumentException(type, e);
        }
    }

    private void register(ObjectName object, RecordBean bean) {
        try {
            ManagementFactory.getPlatformMBeanServer().registerMBean(bean, object);
        } catch (JMException e) {
            throw new IllegalStateException(
                    "another part of this process has registered " + object, e);
        }
    }

    private void unregister(ObjectName object) {
        try {
            ManagementFactory.getPlatformMBeanServer().unregisterMBean(object);
        } catch (InstanceNotFoundException e) {
            throw new IllegalStateException(
                    "another part of this process has unregistered " + object, e);
        } catch (JMException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Stops the export. */
    @Override
    public synchronized void close() {
        closed = true;
        if (reporter.isPresent()) {
            reporter.get().close();
            shown.keySet().forEach(this::unregister);
        }
        shown.clear();
        reporter = Optional.empty();
    }
}
