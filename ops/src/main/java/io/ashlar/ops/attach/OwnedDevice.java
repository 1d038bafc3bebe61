package io.ashlar.ops.attach;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.Opener;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * A block device that owns its volume while it is attached. The kernel remembers the grant in the
 * device's identifier, so any later process can take the device over. Thread-safe.
 */
public final class OwnedDevice {

    /**
     * What {@code ashlar attach} is asked for. The fields are those of {@link Attachment.Wish}.
     *
     * @param prefersPlainText whether to do without TLS if the server allows that
     */
    public record Options(
            String volume,
            NbdDevice device,
            int links,
            Duration requestLimit,
            Duration deadLimit,
            boolean prefersPlainText) {
        /**
         * Returns the attachment of an export of the volume.
         *
         * @throws IllegalArgumentException if an option is out of bounds
         */
        public Attachment.Wish wish(String export) {
            return new Attachment.Wish(
                    export,
                    device,
                    links,
                    requestLimit,
                    deadLimit,
                    /* readOnly= */ false,
                    /* owner= */ !export.equals(volume));
        }
    }

    private final NbdCluster cluster;
    private final Options options;
    private final Opener opener;
    private NbdCluster used;
    private String export;

    /** Describes a device that may not be attached yet. */
    public OwnedDevice(NbdCluster cluster, Options options) {
        this(
                cluster,
                options,
                ClientMachine.opener("nbd" + options.device.index(), ""),
                options.volume);
    }

    /** Describes a device as an earlier process has left it. */
    public OwnedDevice(NbdCluster cluster, Options options, Opener opener, String export) {
        this.cluster = cluster;
        this.used = cluster;
        this.options = options;
        this.opener = opener;
        this.export = export;
    }

    public Opener opener() {
        return opener;
    }

    /** Returns the device's grant, or the volume's name if it has none. */
    public synchronized String export() {
        return export;
    }

    /**
     * Attaches the device, or takes it over. Only a free device takes the volume. Any other would
     * fence itself, or return after it was fenced.
     */
    public synchronized Attachment attach() {
        NbdDevice device = options.device;
        // The lock keeps two processes from replacing each other's grant.
        Path file = Path.of("/run/ashlar-nbd" + device.index() + ".lock");
        try (FileChannel lock =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            return attach(servers ->
                    Attachment.isFree(device)
                            ? servers.take(options.volume, opener, /* migration= */ false)
                            : Attachment.exportOf(device, options.volume).orElse(options.volume));
        } catch (IOException e) {
            throw StorageException.io("this command needs root, and cannot lock " + file, e);
        }
    }

    /** Takes over the attachment of the known export. */
    public synchronized Attachment takeOver() {
        return attach(_ -> export);
    }

    private Attachment attach(Function<NbdCluster, String> exports) {
        NbdCluster servers =
                options.prefersPlainText && isServedInPlainText(exports)
                        ? cluster.plain()
                        : cluster;
        used = servers;
        export = exports.apply(servers);
        return Attachment.make(
                servers.connector(), options.wish(export), () -> servers.servers(options.volume));
    }

    private boolean isServedInPlainText(Function<NbdCluster, String> exports) {
        try {
            export = exports.apply(cluster.plain());
            var _ = NbdConnector.PLAIN.probe(cluster.servers(options.volume), export);
            return true;
        } catch (StorageException e) {
            return false; // the attachment reports why, unless TLS is what was missing
        }
    }

    /** Whether the device is attached with the export. Linux before 5.14 tells only the former. */
    public synchronized boolean isAttached() {
        return options.device.identity().isPresent()
                ? Attachment.exportOf(options.device, options.volume).equals(Optional.of(export))
                : !Attachment.isFree(options.device);
    }

    /** Gives the volume back, unless the device still uses it. */
    public synchronized void releaseIfDetached() {
        if (!export.equals(options.volume) && !isAttached()) {
            used.release(export, opener);
            export = options.volume;
        }
    }
}
