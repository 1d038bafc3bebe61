package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.config.HostPort;
import org.junit.jupiter.api.Test;

final class NvmeConfigTest {
    @Test
    void aWildcardIsAdvertisedAsTheHostOfThePeerAddress() {
        NvmeConfig config = new NvmeConfig(new HostPort("0.0.0.0", 4420));
        assertEquals(
                new HostPort("10.0.0.1", 4420),
                config.advertisedAt(4420, new HostPort("10.0.0.1", 10808)));
    }
}
