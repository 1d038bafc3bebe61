package io.ashlar.ops.process;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The manual of the latest release, as git has it.
 *
 * @param pages the text of each page for users, by its path without the suffix
 * @param openApi the OpenAPI document
 */
public record ReleasedManual(SortedMap<String, String> pages, String openApi) {

    public static ReleasedManual read(Path scratch) throws IOException {
        Path archive = scratch.resolve("manual.zip");
        String commit = ReleasedBuild.LATEST.toString();
        CommitTree.require(commit);
        Program.run(
                Duration.ofMinutes(1),
                "git",
                "-C",
                "..",
                "archive",
                "-o",
                archive.toString(),
                commit + ":ops/docs");
        try (FileSystem manual = FileSystems.newFileSystem(archive);
                Stream<Path> files = Files.walk(manual.getPath("/"))) {
            SortedMap<String, String> pages = new TreeMap<>();
            for (Path file : files.toList()) {
                if (file.toString().endsWith(".md") && !file.startsWith("/internals")) {
                    pages.put(file.toString().replaceAll("^/|[.]md$", ""), Files.readString(file));
                }
            }
            return new ReleasedManual(pages, Files.readString(manual.getPath("openapi.json")));
        }
    }
}
