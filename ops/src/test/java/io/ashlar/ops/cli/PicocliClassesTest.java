package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The build copies picocli's classes in a form that the JVM's start-up cache takes. */
final class PicocliClassesTest {

    @Test
    void allPassTheVerifierThatNeedsStackMaps() throws Exception {
        Path classes =
                Path.of(
                        CommandLine.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toURI());
        try (Stream<Path> files = Files.walk(classes.resolve("picocli"))) {
            List<Path> all = files.filter(Files::isRegularFile).toList();
            assertTrue(all.size() > 200, all.size() + " classes");
            for (Path file : all) {
                ClassModel model = ClassFile.of().parse(file);
                assertEquals(ClassFile.JAVA_8_VERSION, model.majorVersion(), file.toString());
                assertEquals(List.of(), ClassFile.of().verify(model), file.toString());
            }
        }
    }
}
