package io.ashlar.ops.report;

/**
 * A volume that is again what a snapshot of it shows.
 *
 * @param snapshot {@code VOLUME@NAME}
 * @param bytes that had changed since
 * @param before a snapshot of what the volume was until now
 */
public record RevertReport(String snapshot, long bytes, String before) implements Report {

    @Override
    public String text() {
        return "reverted to %s: %,d bytes had changed; the previous content is in %s"
                .formatted(snapshot, bytes, before);
    }
}
