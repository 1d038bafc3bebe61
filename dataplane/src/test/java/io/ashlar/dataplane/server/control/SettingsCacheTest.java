package io.ashlar.dataplane.server.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.server.ScriptedClient;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.VolumeSettings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class SettingsCacheTest {

    @Test
    void aChangedSettingRestartsTheExpiryOfTheLastAnswers() {
        VolumeId volume = new VolumeId(1);
        AtomicLong changes = new AtomicLong();
        SettingsCache cache =
                new SettingsCache(
                        ScriptedClient.NONE.answer(
                                Query.ShowCompression.class,
                                _ ->
                                        new Answer.CompressedVolumes(
                                                changes.get(), List.of(volume), List.of())));
        var _ = cache.lookup(cache::poll).apply(volume);
        pollFor(cache, Duration.ofMinutes(59));
        changes.incrementAndGet();
        pollFor(cache, Duration.ofMinutes(2));

        assertNotEquals(VolumeSettings.NONE, cache.lookup(() -> {}).apply(volume));
    }

    @Test
    void anIdleServerForgetsItsLastVolumesAfterTwoHours() {
        VolumeId volume = new VolumeId(1);
        SettingsCache cache =
                new SettingsCache(
                        ScriptedClient.NONE.answer(
                                Query.ShowCompression.class,
                                _ -> new Answer.CompressedVolumes(0, List.of(volume), List.of())));
        Function<VolumeId, VolumeSettings> settings = cache.lookup(cache::poll);
        var _ = settings.apply(volume);
        assertNotEquals(VolumeSettings.NONE, settings.apply(volume));

        pollFor(cache, Duration.ofHours(2));

        assertEquals(VolumeSettings.NONE, cache.lookup(() -> {}).apply(volume));
    }

    private static void pollFor(SettingsCache cache, Duration time) {
        for (long i = 0; i < time.dividedBy(SettingsCache.INTERVAL); i++) {
            cache.poll();
        }
    }
}
