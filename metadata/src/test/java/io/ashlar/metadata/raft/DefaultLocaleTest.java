package io.ashlar.metadata.raft;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.ByteSize;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.VolumeView;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A program that embeds the client keeps its own default locale. */
@Isolated
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DefaultLocaleTest {

    private final Locale original = Locale.getDefault();
    private TestGroup group;

    @BeforeAll
    void start(@TempDir Path directory) {
        group = TestGroup.withLongSessions(directory).startAll();
        group.addServer(1);
    }

    @AfterEach
    void restoreTheLocale() {
        Locale.setDefault(original);
    }

    @AfterAll
    void stop() {
        group.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"tr-TR", "ar-EG", "de-DE", "th-TH-u-nu-thai"})
    void aClientGetsTheSameAnswers(String tag) {
        String refusal;
        try (RaftMetadataClient client = group.client()) {
            refusal = tooManyMirrors(client);
        }
        assertTrue(refusal.contains("3"), refusal);

        Locale.setDefault(Locale.forLanguageTag(tag));
        try (RaftMetadataClient client = group.client()) {
            assertEquals(refusal, tooManyMirrors(client));
            String name = "in-" + tag.toLowerCase(Locale.ROOT);
            VolumeView created = view(client.submit(createVolume(name, GIB, 1)));
            assertEquals(created, view(client.ask(new Query.ShowVolume(name))));
        }
        assertEquals("12GiB", ByteSize.parse("12GIB").toString());
    }

    private static String tooManyMirrors(RaftMetadataClient client) {
        return assertInstanceOf(Answer.Rejected.class, client.submit(createVolume("wide", GIB, 3)))
                .toString();
    }
}
