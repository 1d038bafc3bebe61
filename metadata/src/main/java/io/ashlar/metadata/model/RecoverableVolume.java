package io.ashlar.metadata.model;

/** A {@link DeletedVolume} as lists show it. Times are in ms since 1970. */
public record RecoverableVolume(VolumeRow row, long deletedMillis, long expiresMillis) {

    /** Returns {@code NAME~ID}. */
    public String reference() {
        return new VolumeReference(row.name(), row.id()).toString();
    }
}
