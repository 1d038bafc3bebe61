package io.ashlar.metadata.codec;

import io.ashlar.metadata.proto.Rows;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Encodes and decodes labels. */
final class NamingCodec {

    private NamingCodec() {}

    static List<Rows.Label> encode(Map<String, String> labels) {
        return labels.entrySet().stream()
                .map(label ->
                        Rows.Label.newBuilder()
                                .setKey(label.getKey())
                                .setValue(label.getValue())
                                .build())
                .toList();
    }

    static Map<String, String> labels(List<Rows.Label> p) {
        Map<String, String> labels = new HashMap<>();
        for (Rows.Label label : p) {
            if (labels.put(label.getKey(), label.getValue()) != null) {
                throw new IllegalArgumentException("a label appears twice");
            }
        }
        return labels;
    }
}
