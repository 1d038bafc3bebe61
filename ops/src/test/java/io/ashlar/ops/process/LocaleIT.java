package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs the launcher in locales with other digits, separators, case mappings and messages. */
@ExtendWith(OnSharedCluster.Plain.class)
@Tag("long")
class LocaleIT {

    private static final Duration LIMIT = Duration.ofMinutes(2);

    @Test
    void numbersLookTheSameInEveryLocale(LocalCluster cluster, @TempDir Path scratch)
            throws IOException {
        byte[] content = new byte[1 << 20];
        Arrays.fill(content, (byte) 1);
        Path image = Files.write(scratch.resolve("image"), content);
        for (String tag :
                TestForm.choose(
                        List.of("ar-EG"), List.of("ar-EG", "de-DE", "tr-TR", "th-TH-u-nu-thai"))) {
            Locale locale = Locale.forLanguageTag(tag);
            String options =
                    "-XX:TieredStopAtLevel=1 -Duser.language=%s -Duser.country=%s -Duser.extensions=%s"
                            .formatted(
                                    locale.getLanguage(),
                                    locale.getCountry(),
                                    tag.substring(Math.min(tag.length(), "th-TH-".length())));
            String volume = "locale-" + locale.getLanguage();
            cluster.createVolume(volume, "1MiB");
            String printed =
                    Program.run(
                            LIMIT,
                            "env",
                            "ASHLAR_JAVA_OPTS=" + options,
                            "bin/ashlar",
                            "--metadata=" + cluster.env().get("metadata").asString(),
                            "volume",
                            "import",
                            volume,
                            image.toString());
            cluster.ashlar("volume", "delete", volume, "--force");
            assertTrue(printed.matches("(?s).* 1,048,576 bytes in [0-9]+\\.[0-9] s.*"), printed);
        }
    }

    /** Ashlar recognizes a full disk, for example, by the C library's message. */
    @Test
    void theCLibrarysMessagesAreNotTranslated(@TempDir Path scratch) {
        Program.requireFile(
                Path.of("/usr/share/i18n/locales/tr_TR"), "install the package locales");
        Program.run(LIMIT, "localedef", "-i", "tr_TR", "-f", "ISO-8859-9", scratch + "/tr_TR");
        List<String> turkish = List.of("env", "LOCPATH=" + scratch, "LC_ALL=tr_TR", "LANGUAGE=de");
        String file = "pom.xml/server.conf";
        assertFalse(failure(turkish, "cat", file).contains("Not a directory"));

        String expected = failure(List.of(), "bin/ashlar", "config", "check", file);
        assertTrue(expected.toLowerCase(Locale.ROOT).contains("not a directory"), expected);
        assertEquals(expected, failure(turkish, "bin/ashlar", "config", "check", file));
    }

    private static String failure(List<String> prefix, String... command) {
        return Program.runToFailure(LIMIT, Program.concat(prefix, command));
    }
}
