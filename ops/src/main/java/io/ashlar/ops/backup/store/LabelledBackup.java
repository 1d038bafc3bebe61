package io.ashlar.ops.backup.store;

import java.util.Map;

/** A backup, and the labels that its volume had when the backup was made. */
public record LabelledBackup(Backup backup, Map<String, String> labels) {}
