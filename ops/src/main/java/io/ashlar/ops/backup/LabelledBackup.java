package io.ashlar.ops.backup;

import io.ashlar.common.api.Internal;
import java.util.Map;

/** A backup, and the labels that its volume had when the backup was made. */
@Internal
public record LabelledBackup(Backup backup, Map<String, String> labels) {}
