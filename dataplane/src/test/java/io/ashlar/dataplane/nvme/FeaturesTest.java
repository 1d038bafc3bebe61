package io.ashlar.dataplane.nvme;

import static io.ashlar.dataplane.nvme.HostPdus.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.dataplane.nvme.auth.HostSecrets;
import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The features that NVMe 1.4 makes mandatory for an I/O controller. */
final class FeaturesTest {

    @AutoClose private final NvmeTestServer server = new NvmeTestServer(HostSecrets.NONE);
    @AutoClose private final RawHost host = new RawHost(server, server.add(1 << 20), false);

    FeaturesTest() throws IOException {}

    private int set(int feature, int value) throws IOException {
        return host.admin.call(entry(0x09, 0, 1, 0).putInt(40, feature).putInt(44, value)).status();
    }

    private long get(int feature, int selector) throws IOException {
        RawQueue.Response response =
                host.admin.call(entry(0x0a, 0, 1, 0).putInt(40, feature).putInt(44, selector));
        assertEquals(0, response.status());
        return response.result();
    }

    @Test
    void returnsWhatWasSet() throws IOException {
        int[][] values = {{0x01, 0x01020303}, {0x02, 0x20}, {0x04, 350}, {0x05, 70}, {0x0a, 1}};
        for (int[] pair : values) {
            assertEquals(0, set(pair[0], pair[1]));
        }
        assertEquals(0, set(0x04, 1 << 20 | 250));

        for (int[] pair : values) {
            assertEquals(pair[1], get(pair[0], 0));
        }
        assertEquals(250, get(0x04, 1 << 20) & 0xffff, "the threshold for under temperature");
    }

    @Test
    void refusesWhatTheControllerLacks() throws IOException {
        assertEquals(0x4002, set(0x02, 1), "a second power state");
        assertEquals(0x4002, set(0x04, 1 << 16), "a temperature sensor");
        assertEquals(0x4002, set(0x04, 2 << 20), "a third type of threshold");
        assertEquals(0x4002, set(0x05, 1 << 16), "errors for deallocated blocks");
        assertEquals(0x4002, set(0x07, 0xffff), "65,536 queues");
        assertEquals(0x410d, set(1 << 31 | 0x0a, 1), "saving");
        assertEquals(0, get(0x0a, 0));
    }
}
