package io.ashlar.ops.volume.cli;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.Labels;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Labels on a command line: {@code KEY=VALUE} sets or selects one, and {@code KEY-} removes one.
 */
public record LabelArguments(Map<String, String> set, Set<String> remove) {

    /** Parses the changes to a volume's labels. */
    public static LabelArguments changes(List<String> words) {
        Map<Boolean, List<String>> removes =
                words.stream()
                        .collect(
                                Collectors.partitioningBy(
                                        word -> word.endsWith("-") && !word.contains("=")));
        return new LabelArguments(
                pairs(removes.getOrDefault(false, List.of())),
                removes.getOrDefault(true, List.of()).stream()
                        .map(word -> word.substring(0, word.length() - 1))
                        .collect(Collectors.toSet()));
    }

    /** Parses and checks words of the form {@code KEY=VALUE}. */
    public static Map<String, String> pairs(List<String> words) {
        Map<String, String> labels = new HashMap<>();
        for (String word : words) {
            int at = word.indexOf('=');
            if (at < 0) {
                throw new StorageException(ErrorCode.INVALID, "'" + word + "' is not KEY=VALUE");
            }
            String key = word.substring(0, at);
            if (labels.put(key, word.substring(at + 1)) != null) {
                throw new StorageException(ErrorCode.INVALID, "label '" + key + "' is given twice");
            }
        }
        Labels.check(labels);
        return labels;
    }
}
