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
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class SettingsCacheTest {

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

        for (long i = 0; i < Duration.ofHours(2).dividedBy(SettingsCache.INTERVAL); i++) {
            cache.poll();
        }

        assertEquals(VolumeSettings.NONE, cache.lookup(() -> {}).apply(volume));
    }
}
