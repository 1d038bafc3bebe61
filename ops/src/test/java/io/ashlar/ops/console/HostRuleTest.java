package io.ashlar.ops.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.config.HostPort;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostRuleTest {

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:10880, true",
        "localhost:10880, true",
        "[::1]:10880, true",
        "LOCALHOST, true",
        "[::1], true",
        "elsewhere.example:10880, false",
        "127.0.0.1.elsewhere.example:10880, false",
        "10.1.1.1:10880, false",
        "nonsense:port, false",
    })
    void onLoopbackOnlyItsOwnNamesCount(String header, boolean admitted) {
        HostRule rule = new HostRule(new HostPort("127.0.0.1", 10880));
        assertEquals(admitted, rule.admits(Optional.of(header)));
    }

    @ParameterizedTest
    @CsvSource({
        "10.1.1.1:10880, true",
        "127.0.0.1:10880, true",
        "console.example:10880, true",
        "elsewhere.example:10880, false",
    })
    void beyondItAddressesAndTheNameOnWhichItListens(String header, boolean admitted) {
        HostRule rule = new HostRule(new HostPort("console.example", 10880));
        assertEquals(admitted, rule.admits(Optional.of(header)));
    }

    @Test
    void rejectsARequestWithoutAValidHost() {
        HostRule rule = new HostRule(new HostPort("127.0.0.1", 10880));
        assertEquals(false, rule.admits(Optional.empty()));
    }
}
