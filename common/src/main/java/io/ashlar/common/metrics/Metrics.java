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
 * The metrics of one process and their JMX export. Thread-safe.
 *
 * <p>What the process has once lies in a {@linkplain #registry() registry}, under names as {@code
 * part.subject.what}, for example {@code nbd.requests.write}. What it has many of, volumes for
 * example, has an MBean each ({@link #show}), whose name a scraper can split into labels: {@code
 * ashlar:type=volume,name="db"}. Units end a name where there is one.
 */
public final class Metrics implements AutoCloseable {

    /** The JMX domain of every Ashlar metric. */
    public static final String DOMAIN = "ashlar";

    private final MetricRegistry registry = new MetricRegistry();
    private final Map<ObjectName, RecordBean> shown = new HashMap<>();

    /** Made by the export: the first use of JMX takes a quarter of a second. */
    private Optional<JmxReporter> reporter = Optional.empty();

    private boolean closed;

    /** Makes a registry that is not exported until {@link #export()}. */
    public Metrics() {}

    /** Begins the export through the platform's MBean server, unless it has begun or ended. */
    public void export() {
        exportTo(ManagementFactory.getPlatformMBeanServer()); // without the lock: it may take long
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

    /** Where parts register their meters. */
    public MetricRegistry registry() {
        return registry;
    }

    /**
     * Shows one of many things of a type, in place of an earlier one of that name.
     *
     * @param name any text
     * @param reading called by any thread whenever somebody looks; must not wait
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

    /** Shows it no more. */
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

    /** Ends the export. */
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
