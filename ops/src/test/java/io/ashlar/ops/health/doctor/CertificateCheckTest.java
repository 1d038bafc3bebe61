package io.ashlar.ops.health.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.ops.report.Warning;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateCheckTest {

    private static final Instant END = Instant.parse("2027-03-28T18:24:44Z");

    private static final String CERTIFICATE =
            """
            -----BEGIN CERTIFICATE-----
            MIIBLjCB4aADAgECAhQvaCc1Ucu8Rly5Z2jFFBBMhAhQOjAFBgMrZXAwDTELMAkG
            A1UEAwwCczEwHhcNMjYxMjE4MTgyNDQ0WhcNMjcwMzI4MTgyNDQ0WjANMQswCQYD
            VQQDDAJzMTAqMAUGAytlcAMhAKU8zadnF3omuXow1pN+96AkwE1s4AQ5d7XcId/h
            ScCIo1MwUTAdBgNVHQ4EFgQU8H6aSVm5wAsv/18vSjxLoMpC5JAwHwYDVR0jBBgw
            FoAU8H6aSVm5wAsv/18vSjxLoMpC5JAwDwYDVR0TAQH/BAUwAwEB/zAFBgMrZXAD
            QQCBc98adAapFe4YGKFOD82CcFMctlMWyrX7caH32jwFCigm8toX8s7g4nxGDqf9
            k4HslhGB0cNabtXEm9mhBh4D
            -----END CERTIFICATE-----
            """;

    @Test
    void warnsAMonthBeforeACertificateExpires(@TempDir Path tls) throws Exception {
        Files.writeString(tls.resolve("cert.pem"), CERTIFICATE);
        assertEquals(List.of(), CertificateCheck.of(tls, END.minus(Duration.ofDays(31))));
        String soon = message(CertificateCheck.of(tls, END.minus(Duration.ofDays(29))));
        assertTrue(soon.contains("cert.pem expires on " + END), soon);
        String late = message(CertificateCheck.of(tls, END.plusSeconds(1)));
        assertTrue(late.contains("cert.pem expired on " + END), late);
    }

    @Test
    void readsWhatADaemonReads(@TempDir Path tls) throws Exception {
        Files.writeString(tls.resolve("cert.pem"), CERTIFICATE, StandardCharsets.UTF_16);
        assertEquals(List.of(), CertificateCheck.of(tls, END.minus(Duration.ofDays(31))));
    }

    @Test
    void warnsOfAnInvalidCertificate(@TempDir Path tls) throws Exception {
        Files.writeString(tls.resolve("ca.pem"), "-----BEGIN CERTIFICATE-----\nno\n");
        String found = message(CertificateCheck.of(tls, END));
        assertTrue(found.contains("ca.pem cannot be read"), found);
    }

    private static String message(List<Warning> found) {
        return found.getFirst().message();
    }
}
