package io.ashlar.ops.cli;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Groups the commands in {@code ashlar --help} by task. */
final class HelpGroups {

    private record Group(String heading, String commands) {}

    private static final List<Group> GROUPS =
            List.of(
                    new Group("Get started", "dev init join login logout config completion"),
                    new Group(
                            "Use volumes",
                            "volume mount unmount attach detach release relay host-key bench"),
                    new Group(
                            "Protect data",
                            "snapshot store backup source replication remote rewrite hold encryption"),
                    new Group(
                            "Monitor and diagnose",
                            "status safety explain doctor events audit notify top df console support-bundle"),
                    new Group(
                            "Manage servers",
                            "machine secret cluster server metadata device mirror balance settings resume"),
                    new Group(
                            "Run services",
                            "agent runner api token job csi csi-failover csi-share"));

    private HelpGroups() {}

    /** Call it after adding the subcommands, which would otherwise inherit the groups. */
    static void addTo(CommandLine ashlar) {
        Map<String, IHelpSectionRenderer> sections = new HashMap<>(ashlar.getHelpSectionMap());
        sections.remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        sections.put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, HelpGroups::render);
        ashlar.getCommandSpec().usageMessage().sectionMap(sections);
    }

    private static String render(Help help) {
        StringBuilder text = new StringBuilder();
        for (Group group : GROUPS) {
            Map<String, Help> commands = new LinkedHashMap<>();
            for (String name : group.commands.split(" ", -1)) {
                commands.put(name, help.subcommands().get(name));
            }
            text.append('\n')
                    .append(group.heading)
                    .append(":\n")
                    .append(help.commandList(commands));
        }
        return text.toString();
    }
}
