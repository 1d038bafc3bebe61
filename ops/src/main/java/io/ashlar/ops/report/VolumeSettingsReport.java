package io.ashlar.ops.report;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import java.util.Map;

/**
 * Another report on a volume, with the settings that are not in its row.
 *
 * @param recoverable whether it is deleted, and can be undeleted
 */
public record VolumeSettingsReport(
        @JsonUnwrapped Report report, @JsonIgnore VolumeSettings settings, boolean recoverable)
        implements Report {

    @JsonAnyGetter
    Map<String, Object> fields() {
        return settings.byKey();
    }

    @Override
    public String text() {
        VolumeSettings others =
                settings.only(settings::isSet)
                        .only(setting -> setting != VolumeSetting.DELETE_PROTECTION);
        return report.text()
                + (others.isEmpty() ? "" : "\n\nsettings: " + others.toOptions())
                + (settings.isSet(VolumeSetting.DELETE_PROTECTION)
                        ? "\n\nprotected from deletion"
                        : "")
                + (recoverable ? "\n\ndeleted, and kept for 'ashlar volume undelete'" : "");
    }
}
