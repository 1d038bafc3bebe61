package io.ashlar.ops.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SkippedTestsTest {

    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final String FIO = "<skipped message=\"install the package fio\"/>";

    @TempDir Path root;

    private void report(String module, Instant written, String cases) throws IOException {
        Path suite = Files.createDirectories(root.resolve(module + "/target/verify-reports"));
        Files.writeString(root.resolve(module + "/pom.xml"), "");
        Path report = Files.writeString(suite.resolve("TEST-a.xml"), cases);
        Files.setLastModifiedTime(report, FileTime.from(written));
    }

    @Test
    void countsTheSkipsOfAllModulesAndNamesEachPackageOnce() throws IOException {
        report("ops", START, FIO + "<skipped><![CDATA[install the package jq\n at]]></skipped>");
        report("ops/stores", START, "<skipped/>" + FIO);
        assertEquals(
                "4 tests were skipped: install fio jq (1 not for a missing package: see target/*-reports)",
                SkippedTests.summary(START, root).orElseThrow());
    }

    @Test
    void ignoresEarlierBuildsAndTheOutputOfTests() throws IOException {
        report("common", START.minusSeconds(1), FIO);
        report("ops", START, "<system-out><![CDATA[\0" + FIO + "]]></system-out>");
        assertEquals(Optional.empty(), SkippedTests.summary(START, root));
    }
}
