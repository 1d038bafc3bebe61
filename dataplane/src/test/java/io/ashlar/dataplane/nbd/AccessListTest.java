package io.ashlar.dataplane.nbd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.TextFile;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.nbd.protocol.Access;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the parsing and matching of access rules. */
class AccessListTest {

    private static final AccessList RULES =
            AccessList.of(
                    new TextFile(
                            Path.of("access rules"),
                            List.of(
                                    "# client   volume   what",
                                    "db-1       db-*     rw",
                                    "",
                                    "backup     db-9     none # not this one",
                                    "backup     *        ro",
                                    "anonymous  public   ro",
                                    "*          pub.ic   rw")),
                    false);

    @TempDir static Path scratch;
    private static AccessRules.Client db1;
    private static AccessRules.Client backup;
    private static AccessRules.Client namedAnonymous;
    private static final AccessRules.Client NOBODY = client(Optional.empty());

    @BeforeAll
    static void makeClients() throws Exception {
        db1 = client(Optional.of(TestCertificates.make(scratch, "db-1")));
        backup = client(Optional.of(TestCertificates.make(scratch, "backup")));
        namedAnonymous = client(Optional.of(TestCertificates.make(scratch, "anonymous")));
    }

    private static AccessRules.Client client(Optional<TestCertificates> proof) {
        return new AccessRules.Client(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
                proof.map(TestCertificates::certificate));
    }

    @Test
    void theFirstLineThatFitsDecides() {
        assertEquals(Access.READ_WRITE, RULES.access(db1, "db-7"));
        assertEquals(Access.NONE, RULES.access(backup, "db-9"));
        assertEquals(Access.READ_ONLY, RULES.access(backup, "db-7"));
    }

    @Test
    void whereNoLineFitsThereIsNoAccess() {
        assertEquals(Access.NONE, RULES.access(db1, "web"));
        assertEquals(Access.NONE, RULES.access(NOBODY, "db-7"));
    }

    @Test
    void aDotIsADot() {
        assertEquals(Access.READ_WRITE, RULES.access(NOBODY, "pub.ic"));
        assertEquals(Access.READ_ONLY, RULES.access(NOBODY, "public"));
    }

    @Test
    void aCertificateCannotClaimToBeAnonymous() {
        assertEquals(Access.NONE, RULES.access(namedAnonymous, "public"));
    }

    @Test
    void namesTheLineThatIsNoRule() {
        StorageException e =
                assertThrows(
                        StorageException.class,
                        () ->
                                AccessList.of(
                                        new TextFile(
                                                Path.of("access rules"),
                                                List.of("a b rw", "a b write")),
                                        false));
        assertTrue(String.valueOf(e.getMessage()).contains("line 2"), e::getMessage);
    }

    @Test
    void keywordsMayBeWrittenInAnyLetterCase() {
        AccessList shouted =
                AccessList.of(
                        new TextFile(
                                Path.of("access rules"),
                                List.of("Anonymous public RO", "db-1 * Rw")),
                        false);

        assertEquals(Access.READ_ONLY, shouted.access(NOBODY, "public"));
        assertEquals(Access.READ_WRITE, shouted.access(db1, "public"));
    }

    @Test
    void theFirstRuleCountsBehindAByteOrderMark() throws IOException {
        Path file = scratch.resolve("rules");
        for (Charset charset :
                List.of(
                        StandardCharsets.UTF_8,
                        StandardCharsets.UTF_16LE,
                        StandardCharsets.UTF_16BE)) {
            Files.writeString(file, "\uFEFFanonymous secret none\r\n* * rw\r\n", charset);

            AccessFile rules = AccessFile.open(file, false);

            assertEquals(Access.NONE, rules.access(NOBODY, "secret"), charset.toString());
            assertEquals(Access.READ_WRITE, rules.access(NOBODY, "other"), charset.toString());
        }
    }

    @Test
    void aFileThatIsReadAgainCountsUnlessItHasAMistake() throws IOException {
        Path file = Files.writeString(scratch.resolve("changing"), "* * rw\n");
        AccessFile rules = AccessFile.open(file, false);

        Files.writeString(file, "* * ro\n");
        assertEquals(Access.READ_WRITE, rules.access(db1, "a"));
        rules.readAgain();
        assertEquals(Access.READ_ONLY, rules.access(db1, "a"));

        Files.writeString(file, "* * rw\n* * all\n");
        StorageException refused = assertThrows(StorageException.class, rules::readAgain);
        assertTrue(String.valueOf(refused.getMessage()).contains(file + ": line 2 "));
        assertEquals(Access.READ_ONLY, rules.access(db1, "a"));
    }
}
