package io.ashlar.ops.machine.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AddressCheckTest {

    private final AddressCheck check =
            AddressCheck.parse(
                    List.of(
                            "20010db8000000000000000000000001 02 40 00 00     eth0",
                            "20010db80000000011112222333344aa 02 40 00 01     eth0",
                            "20010db80000000011112222333344bb 02 40 00 21     eth0"));

    private String problem(String address, String resolved) {
        return check.problem(address, List.of(InetAddress.ofLiteral(resolved))).orElse("");
    }

    @ParameterizedTest
    @CsvSource({
        "2001:db8::1111:2222:3333:44aa, 2001:db8::1111:2222:3333:44aa, temporary IPv6 address",
        "node1, 2001:db8::1111:2222:3333:44bb, temporary IPv6 address",
        "node1, 127.0.1.1, resolves to the loopback address 127.0.1.1"
    })
    void findsAnAddressThatWouldBreakTheCluster(String address, String resolved, String cause) {
        assertTrue(problem(address, resolved).contains(cause));
    }

    @ParameterizedTest
    @CsvSource({
        "node1, 2001:db8::1",
        "node1, 192.0.2.1",
        "localhost, 127.0.0.1",
        "127.0.0.2, 127.0.0.2"
    })
    void acceptsAPermanentAddressAndLoopbackThatIsMeant(String address, String resolved) {
        assertEquals("", problem(address, resolved));
    }
}
