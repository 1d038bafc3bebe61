package io.ashlar.ops.nvmeclient;

import io.ashlar.common.config.HostPort;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * One path to an I/O subsystem, from the discovery log.
 *
 * @param subsystem the subsystem's NQN
 * @param address where to connect
 */
public record DiscoveryEntry(String subsystem, HostPort address) {

    private static final String DISCOVERY_NQN = "nqn.2014-08.org.nvmexpress.discovery";

    private static final int LOG = 0x70;
    private static final int ENTRY_BYTES = 1024;
    private static final int MAX_ENTRIES = 1 << 14;
    private static final int ATTEMPTS = 10;
    private static final int TCP = 3;
    private static final int IO_SUBSYSTEM = 2;

    /** Asks a discovery controller for the paths that a host may use. */
    public static List<DiscoveryEntry> discover(Initiator host, HostPort address) {
        Association association = host.associate(address, DISCOVERY_NQN);
        try {
            association.enable();
            return readAll(association);
        } finally {
            association.close();
        }
    }

    /** Reads the log of an enabled discovery controller, again if it changes meanwhile. */
    private static List<DiscoveryEntry> readAll(Association association) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            ByteBuffer header = read(association, 0, 20);
            long count = header.getLong(8);
            Fields.require(count >= 0 && count <= MAX_ENTRIES, "the discovery log is too long");
            List<DiscoveryEntry> entries = new ArrayList<>();
            for (int index = 1; index <= count; index++) {
                ByteBuffer entry = read(association, index * ENTRY_BYTES, ENTRY_BYTES);
                if (entry.get(0) == TCP && entry.get(2) == IO_SUBSYSTEM) {
                    int port = Integer.parseInt(Fields.text(entry, 32, 32));
                    HostPort address = new HostPort(Fields.text(entry, 512, 256), port);
                    entries.add(new DiscoveryEntry(Fields.text(entry, 256, 256), address));
                }
            }
            if (read(association, 0, 20).getLong(0) == header.getLong(0)) {
                return entries;
            }
        }
        throw Fields.violation("the discovery log changes during every read");
    }

    private static ByteBuffer read(Association association, int offset, int length) {
        return association.fetch("Get Log Page", Command.getLogPage(LOG, 0, offset, length));
    }
}
