package io.ashlar.ops.api.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PathRedactionTest {
    private final PathRedaction redaction =
            new PathRedaction(
                    new ApiSettings(
                            Optional.empty(),
                            Map.of(
                                    "main",
                                    "/backups",
                                    "old",
                                    "/backups/old one",
                                    "cloud",
                                    "s3://vault/nightly"),
                            Optional.of(Path.of("backup.key"))));

    @Test
    void replacesConfiguredPathsWithTheirNames() {
        assertEquals(
                "<main>/db/packs/a, <old> and '--store <old> --key <key file>': cannot read <cloud>/db/lock",
                redaction.apply(
                        "/backups/db/packs/a, /backups/old one and '--store /backups/old\\ one --key backup.key': cannot read s3://vault/nightly/db/lock"));
    }

    @Test
    void hidesOtherPaths() {
        assertEquals(
                "(<path>: gone) '--store <path> --key <path>'",
                redaction.apply(
                        "(/backups2: gone) '--store s3://vault/other --key /etc/my\\ key'"));
    }

    @Test
    void keepsTheNamesOfObjects() {
        String message = "db/backups/monday is damaged: Input/output error";
        assertEquals(message, redaction.apply(message));
    }

    @Test
    void hidesBucketsAndEndpoints() {
        assertEquals(
                "bucket '<address>' does not exist at <address>; no access to \"<address>\"",
                new PathRedaction(new ApiSettings(Optional.empty(), Map.of(), Optional.empty()))
                        .apply(
                                "bucket 'vault' does not exist at https://s3.example:9000; no access to \"arn:aws:s3:::vault\""));
    }
}
