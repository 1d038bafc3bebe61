package io.ashlar.ops.volume.cli;

import io.ashlar.common.config.ByteSize;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Spec;

/** One option for each {@link VolumeSetting}. */
public final class SettingOptions {

    private final Map<VolumeSetting, OptionSpec> options = new EnumMap<>(VolumeSetting.class);

    @Spec
    void addTo(CommandSpec mixin) {
        for (VolumeSetting setting : VolumeSetting.values()) {
            mixin.addOption(options.computeIfAbsent(setting, SettingOptions::option));
        }
    }

    private static OptionSpec option(VolumeSetting setting) {
        String help = setting.help();
        OptionSpec.Builder option =
                OptionSpec.builder(setting.option())
                        .paramLabel(setting.type().label())
                        .type(
                                switch (setting.type()) {
                                    case BYTES -> ByteSize.class;
                                    case SECONDS -> Duration.class;
                                    default -> setting.type().valueClass();
                                })
                        .description(
                                "%s (default: %s for a new volume%s)."
                                        .formatted(
                                                help.substring(0, help.length() - 1),
                                                setting.defaultValue(),
                                                setting.isInheritedByCopies()
                                                        ? "; a clone or a restored volume inherits it"
                                                        : ""));
        if (setting.type() == VolumeSetting.Type.FLAG) {
            option.arity("0..1").fallbackValue("true");
        }
        return option.build();
    }

    /** Returns the values that the user has given. */
    public VolumeSettings given() {
        return VolumeSettings.from(setting ->
                Optional.ofNullable(options.get(setting))
                        .<Object>map(OptionSpec::getValue)
                        .map(value ->
                                switch (value) {
                                    case ByteSize size -> size.bytes();
                                    case Duration time -> time.toSeconds();
                                    default -> value;
                                }));
    }
}
