package io.ashlar.metadata.model;

import io.ashlar.common.config.ShellWord;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A row of the selectors table. A selector gives a schedule to each volume that has all its labels.
 * No two selectors have the same labels and the same {@linkplain ScheduleSettings#purpose purpose}.
 */
public record SelectorRow(long id, Map<String, String> labels, ScheduleSettings settings) {

    /** The maximum number of selectors. */
    public static final int MAX_SELECTORS = 256;

    /** Copies the labels. */
    public SelectorRow {
        labels = Labels.sorted(labels);
    }

    /** Whether a volume with these labels matches. */
    public boolean matches(Map<String, String> volumeLabels) {
        return volumeLabels.entrySet().containsAll(labels.entrySet());
    }

    /** Whether setting a selector with these labels and settings changes this one. */
    public boolean isReplacedBy(Map<String, String> otherLabels, ScheduleSettings other) {
        return labels.equals(otherLabels) && settings.purpose().equals(other.purpose());
    }

    /** Returns the labels as {@code KEY=VALUE,KEY=VALUE}. */
    public String text() {
        return Labels.text(labels);
    }

    /** Returns the options that name this selector on a command line. */
    public String options() {
        return labels.entrySet().stream()
                .map(label -> "--label " + ShellWord.of(label.getKey() + "=" + label.getValue()))
                .collect(Collectors.joining(" "));
    }

    /** Returns the command group that manages this selector. */
    public String commandGroup() {
        return settings.backup().isPresent() ? "ashlar backup" : "ashlar snapshot";
    }
}
