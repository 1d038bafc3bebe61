package io.ashlar.metadata.model;

import io.ashlar.common.crypt.SealingKey;
import java.util.List;

/**
 * The part of a row that is encrypted with the cluster's sealing key.
 *
 * @param name the key of the row
 * @param texts its sealed values, of which an NVMe host can have two
 */
public record SealedSecret(Kind kind, String name, List<String> texts) {
    /** All kinds of rows with sealed values. */
    public enum Kind {
        STORE("the secrets of store ", ""),
        RECEIVER("the settings of receiver ", ""),
        HOST_KEY(SealingKey.HOST_KEY_SUBJECT, ""),
        REMOTE("the token of remote '", "'");

        private final String before;
        private final String after;

        Kind(String before, String after) {
            this.before = before;
            this.after = after;
        }

        /** Returns the text that is authenticated with a row's secret, and so must not change. */
        public String subject(String name) {
            return before + name + after;
        }
    }

    /** Copies the list. */
    public SealedSecret {
        texts = List.copyOf(texts);
    }

    public String subject() {
        return kind.subject(name);
    }

    @Override
    public String toString() {
        return subject();
    }
}
