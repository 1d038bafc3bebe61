package io.ashlar.ops.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;

class CompilerDirectivesTest {

    @Test
    void theJvmAcceptsTheDirectivesForTransfers() throws JMException {
        String reply =
                CompilerDirectives.load(
                        Path.of("bin/backup-compiler.json").toAbsolutePath().toString());

        ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "compilerDirectivesClear",
                        new Object[0],
                        new String[0]);
        assertEquals("2 compiler directives added", reply.strip());
    }
}
