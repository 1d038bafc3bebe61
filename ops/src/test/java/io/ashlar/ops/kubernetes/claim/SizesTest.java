package io.ashlar.ops.kubernetes.claim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import csi.v1.Csi.CapacityRange;
import io.ashlar.grpc.CallFailure;
import io.grpc.Status;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SizesTest {

    private static final long MIB = 1 << 20;

    @ParameterizedTest
    @CsvSource({
        "0, 0, 1073741824", // no range given
        "1, 0, 16777216", // minimum for a file system
        "16777217, 0, 17825792", // whole MiB
        "5368709120, 0, 5368709120",
        "16777217, 17825792, 17825792", // exactly the limit
        "0, 104857601, 104857600", // only a limit
        "0, 9223372036854775807, 1073741824"
    })
    void aSizeIsWhatIsRequiredRoundedUp(long required, long limit, long size) {
        assertEquals(
                size,
                Sizes.of(
                        CapacityRange.newBuilder()
                                .setRequiredBytes(required)
                                .setLimitBytes(limit)
                                .build(),
                        16 * MIB));
    }

    @ParameterizedTest
    @CsvSource({
        "16777217, 16777218", // exceeds the limit when rounded up
        "1, 1048576", // too small for a file system
        "20971520, 10485760",
        "-1, 0",
        "0, -1",
        "70368744177665, 0",
        "9223372036854775807, 0"
    })
    void whatNoVolumeCanHaveIsOutOfRange(long required, long limit) {
        CallFailure failure =
                assertThrows(
                        CallFailure.class,
                        () ->
                                Sizes.of(
                                        CapacityRange.newBuilder()
                                                .setRequiredBytes(required)
                                                .setLimitBytes(limit)
                                                .build(),
                                        16 * MIB));
        assertEquals(Status.OUT_OF_RANGE, failure.status());
    }

    @Test
    void aSizeFitsBetweenTheBounds() {
        assertEquals(true, Sizes.fit(CapacityRange.newBuilder().setRequiredBytes(5).build(), 9));
        assertEquals(false, Sizes.fit(CapacityRange.newBuilder().setRequiredBytes(10).build(), 9));
        assertEquals(
                false,
                Sizes.fit(
                        CapacityRange.newBuilder().setRequiredBytes(5).setLimitBytes(8).build(),
                        9));
    }
}
