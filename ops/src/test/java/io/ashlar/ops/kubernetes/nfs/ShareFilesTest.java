package io.ashlar.ops.kubernetes.nfs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShareFilesTest {

    private static final String OWNER = "-(16:Linux NFSv4.1 n1)";

    private final Share share =
            Share.of("data", 7, List.of())
                    .with("n1", "node:n1", false, List.of("10.0.0.1", "10.244.1.0", "fd00::1"));

    private static List<String> tree(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.skip(1).map(path -> root.relativize(path).toString()).sorted().toList();
        }
    }

    @Test
    void anInterruptedConversionKeepsAllFilesAndTheRootsMode(@TempDir Path root)
            throws IOException {
        Files.createDirectories(root.resolve(".ashlar-share/incoming/moved"));
        Files.createDirectories(root.resolve("export/file"));
        Files.createDirectory(root.resolve("lost+found"));
        Files.setAttribute(root, "unix:mode", 02775);
        ShareLayout layout = new ShareLayout(root);
        assertFalse(layout.exists());
        layout.create();
        layout.create();
        assertEquals(List.of("export", "export/file", "moved"), tree(layout.export()));
        assertEquals(
                Files.getAttribute(root, "unix:mode"),
                Files.getAttribute(layout.export(), "unix:mode"));
    }

    @ParameterizedTest
    @ValueSource(strings = {".ashlar-share", ".ashlar-share/export"})
    void aLinkIsNeverTakenForTheExport(String link, @TempDir Path root, @TempDir Path host)
            throws IOException {
        Files.createDirectory(host.resolve("export"));
        Files.createDirectories(root.resolve(link).resolve("..").normalize());
        Files.createSymbolicLink(root.resolve(link), host);
        assertFalse(new ShareLayout(root).exists());
        assertThrows(IOException.class, new ShareLayout(root)::create);
        assertEquals(List.of("export"), tree(host));
    }

    @Test
    void aNodeMayReclaimFromEachOfItsAddressesAndNoOtherMay(@TempDir Path root) throws IOException {
        ShareLayout layout = new ShareLayout(root);
        Path recovery = layout.recovery();
        for (String record :
                List.of(
                        "7/previous/::ffff:10.0.0.1" + OWNER,
                        "7/clients/::ffff:10.0.0.2" + OWNER,
                        "7/clients/junk",
                        "6/clients/::ffff:10.0.0.1" + OWNER)) {
            Files.createDirectories(recovery.resolve(record));
        }
        for (int start = 0; start < 2; start++) {
            assertEquals(recovery.resolve("7"), RecoveryRecords.prepare(layout, share, false));
            assertEquals(
                    List.of(
                            "7",
                            "7/clients",
                            "7/clients/::ffff:10.0.0.1" + OWNER,
                            "7/clients/::ffff:10.244.1.0" + OWNER,
                            "7/previous"),
                    tree(recovery));
        }
    }

    @Test
    void onlyARemovedNodeThatStillHasStateCallsForARestart(@TempDir Path root) throws IOException {
        ShareLayout layout = new ShareLayout(root);
        layout.create();
        Share both = share.with("n2", "node:n2", false, List.of("10.0.0.2"));
        Path own = RecoveryRecords.prepare(layout, both, false);
        Files.createDirectory(own.resolve("clients/::ffff:10.0.0.1" + OWNER));
        assertFalse(RecoveryRecords.hasRemovedClient(own, both, share));
        assertTrue(
                RecoveryRecords.hasRemovedClient(
                        own, both, both.without((node, _) -> node.equals("n1"))));
    }

    /** Servers keep running through an upgrade, and read what a later controller writes. */
    @Test
    void theFileOfAShareKeepsItsFormat() {
        String text =
                "{'volume':'data','id':7,'version':8,'address':'','mountOptions':[],'clients':{'n1':{'nodeId':'node:n1','number':8,'readOnly':false,'addresses':['10.0.0.1','10.244.1.0','fd00::1']}},'lostNodes':[]}"
                        .replace('\'', '"');
        assertEquals(text, share.text());
        assertEquals(share, Share.parse(text.replace("\"id\"", "\"later\":1,\"id\"")));
    }
}
