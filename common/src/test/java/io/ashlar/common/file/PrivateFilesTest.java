package io.ashlar.common.file;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrivateFilesTest {

    @TempDir private Path directory;

    private static String mode(Path path) throws IOException {
        return Integer.toOctalString((Integer) Files.getAttribute(path, "unix:mode") & 07777);
    }

    private static void chmod(Path path, String mode) throws IOException {
        Files.setAttribute(path, "unix:mode", Integer.parseInt(mode, 8));
    }

    @ParameterizedTest
    @CsvSource({"755, 700", "750, 750", "775, 770", "2755, 2750", "1777, 1777"})
    void closesADirectoryButKeepsAGroupThatWasChosen(String before, String after)
            throws IOException {
        chmod(directory, before);

        PrivateFiles.closeDirectory(directory, _ -> true);

        assertEquals(after, mode(directory));
    }

    @ParameterizedTest
    @CsvSource({"755, 600", "750, 600", "770, 660", "2750, 640"})
    void anEntryIsOpenOnlyToTheGroupOfASharedDirectory(String top, String expected)
            throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        chmod(file, "666");
        chmod(directory, top);

        PrivateFiles.inherit(file, directory);

        assertEquals(expected, mode(file));
    }

    @Test
    void aPrivateReplacementIgnoresTheModeOfALeftover() throws IOException {
        chmod(Files.createFile(directory.resolve("file.next")), "666");

        DurableFile.replacePrivately(directory.resolve("file"), out -> out.write(1));

        assertEquals("600", mode(directory.resolve("file")));
    }
}
