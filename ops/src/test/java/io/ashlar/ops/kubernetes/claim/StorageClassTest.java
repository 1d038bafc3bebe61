package io.ashlar.ops.kubernetes.claim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.grpc.CallFailure;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.ops.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class StorageClassTest {

    private static VolumePolicy policy(Map<String, String> parameters) {
        return new StorageClass(parameters, Map.of()).policy();
    }

    @Test
    void withoutParametersAVolumeHasNoRules() {
        assertEquals(new VolumePolicy(3, 1), policy(Map.of()));
    }

    @Test
    void parametersSetTheRulesForMirrors() {
        assertEquals(
                new VolumePolicy(3, 1)
                        .withDeviceClass(Optional.of(new DeviceClass("nvme")))
                        .withStrictZones(true)
                        .withMinCopies(2),
                policy(Map.of("deviceClass", "NVMe", "strictZones", "true", "minCopies", "2")));
    }

    @Test
    void invalidRulesAreRefused() {
        Map.of("deviceClass", "a b", "strictZones", "yes", "minCopies", "4")
                .forEach((name, value) ->
                        assertThrows(CallFailure.class, () -> policy(Map.of(name, value))));
    }

    @Test
    void anAttributesClassTakesPrecedence() {
        assertEquals(
                new VolumePolicy(2, 2),
                new StorageClass(Map.of("mirrors", "1", "minInSync", "2"), Map.of("mirrors", "2"))
                        .policy());
    }

    @Test
    void aModificationChangesOnlyWhatItNames() {
        Duration burst = Duration.ofSeconds(5);
        VolumePolicy before =
                new VolumePolicy(3, 2, new VolumeLimits(100, 8 << 20, burst))
                        .withStrictZones(true)
                        .withMinCopies(2);
        assertEquals(
                new VolumePolicy(3, 2, new VolumeLimits(0, 8 << 20, burst))
                        .withStrictZones(true)
                        .withMinCopies(2),
                new StorageClass(Map.of(), Map.of("iops", "0")).applyTo(before));
        // One mirror would need a lower minimum of copies, which the class does not ask for.
        Map.of(
                        "mirrors",
                        "1",
                        "encrypted",
                        "true",
                        "iops",
                        "many",
                        "bandwidth",
                        "fast",
                        "size",
                        "1")
                .forEach((name, value) ->
                        assertTrue(
                                String.valueOf(
                                                assertThrows(
                                                                CallFailure.class,
                                                                () ->
                                                                        new StorageClass(
                                                                                        Map.of(),
                                                                                        Map.of(
                                                                                                name,
                                                                                                value))
                                                                                .applyTo(before))
                                                        .getMessage())
                                        .contains(name),
                                name));
    }

    @Test
    void theChartAndCinderOfferEverySetting() throws IOException {
        JsonNode chart =
                Json.MAPPER
                        .readTree(Path.of("kubernetes/chart/values.schema.json").toFile())
                        .get("properties");
        String cinder =
                Files.readString(Path.of("cinder/ashlar_cinder/policy.py"))
                        .split("def defaults", 2)[0];
        for (VolumeSetting setting : VolumeSetting.values()) {
            String name = setting.parameter();
            assertTrue(chart.at("/storageClass/properties/parameters/properties").has(name), name);
            assertTrue(chart.get("volumeAttributesClasses").findPath("properties").has(name), name);
            // Cinder must be able to delete its temporary volumes, which have their source's type.
            assertEquals(
                    setting != VolumeSetting.DELETE_PROTECTION,
                    cinder.contains("\"" + setting.key() + "\""),
                    name);
            assertEquals(
                    VolumeSettings.DEFAULTS.only(setting::equals),
                    new StorageClass(Map.of(), Map.of(name, setting.defaultValue().toString()))
                            .settings());
        }
    }

    @Test
    void compressionIsALabelAndExcludesEncryption() {
        assertEquals(
                Map.of(VolumeCompression.LABEL, "zstd"),
                new StorageClass(Map.of("compression", "off"), Map.of("compression", "ZSTD"))
                        .settings()
                        .toLabels());
        assertThrows(CallFailure.class, () -> policy(Map.of("compression", "lz4")));
        assertThrows(
                CallFailure.class,
                () -> policy(Map.of("compression", "zstd", "encrypted", "true")));
    }
}
