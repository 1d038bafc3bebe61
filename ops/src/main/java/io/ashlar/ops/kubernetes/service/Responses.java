package io.ashlar.ops.kubernetes.service;

import com.google.protobuf.Timestamp;
import csi.v1.Csi.VolumeCondition;
import java.time.Instant;

/** Builds the parts that the responses of several services have in common. */
public final class Responses {

    private Responses() {}

    public static Timestamp timestamp(long epochMillis) {
        Instant time = Instant.ofEpochMilli(epochMillis);
        return Timestamp.newBuilder()
                .setSeconds(time.getEpochSecond())
                .setNanos(time.getNano())
                .build();
    }

    public static VolumeCondition condition(boolean abnormal, String message) {
        return VolumeCondition.newBuilder().setAbnormal(abnormal).setMessage(message).build();
    }
}
