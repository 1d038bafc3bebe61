package io.ashlar.metadata.model;

/** Whether a device is usable. */
public enum DeviceState {
    /** The device serves its mirrors and accepts new ones. */
    ONLINE,
    /**
     * The device returned errors or is missing. Its mirrors are not used, and it gets no new ones.
     */
    FAILED
}
