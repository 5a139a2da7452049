// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import io.tagbahn.cli.console.HelpGroup;
import io.tagbahn.cli.console.HelpGroup.Section;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Formats {@code --help}: a one-line synopsis, then the options under their {@link HelpGroup} headings. */
final class HelpLayout {

    private static final int WIDTH = 100;
    private static final int OPTION_COLUMN_MAX = 26;

    private static final int COMMAND_COLUMN = 16;

    /** The top-level commands by task. A command that is not listed here appears under "Other commands". */
    private static final List<Map.Entry<String, List<String>>> COMMAND_GROUPS = List.of(
            Map.entry("Run Tagbahn", List.of("demo", "serve", "cluster", "route")),
            Map.entry(
                    "Register services",
                    List.of(
                            "register",
                            "deregister",
                            "set-status",
                            "set-weight",
                            "overrides",
                            "apply",
                            "export",
                            "import")),
            Map.entry(
                    "Find services",
                    List.of("discover", "watch", "services", "instances", "describe", "callers", "names")),
            Map.entry("Describe what services offer", List.of("ontology", "concepts", "descriptions", "to-tags")),
            Map.entry("Control access", List.of("namespace", "token", "keys")),
            Map.entry("Operate a cluster", List.of("node", "members", "owners", "snapshot")));

    /** The commands that few users need, which come last. */
    private static final Map.Entry<String, List<String>> SPECIAL_COMMANDS =
            Map.entry("Benchmarks, the thesis and Docker Swarm", List.of("bench", "plan"));

    private HelpLayout() {}

    /** Applies the layout to a command and all its subcommands. */
    static void apply(CommandLine command) {
        UsageMessageSpec usage = command.getCommandSpec().usageMessage();
        usage.width(WIDTH)
                .longOptionsMaxWidth(OPTION_COLUMN_MAX)
                .descriptionHeading("%n")
                .parameterListHeading("%nArguments:%n")
                .commandListHeading("%nCommands:%n");
        command.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_SYNOPSIS, help -> synopsis(help.commandSpec()));
        command.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, HelpLayout::options);

        if (command.getParent() == null) {
            usage.commandListHeading("");
            command.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, HelpLayout::commandGroups);
        }

        // Show the subcommands before the options.
        List<String> sections = new ArrayList<>(command.getHelpSectionKeys());
        sections.remove(UsageMessageSpec.SECTION_KEY_OPTION_LIST);
        sections.add(
                sections.indexOf(UsageMessageSpec.SECTION_KEY_COMMAND_LIST) + 1,
                UsageMessageSpec.SECTION_KEY_OPTION_LIST);
        usage.sectionKeys(sections);

        command.getSubcommands().values().stream().distinct().forEach(HelpLayout::apply);
    }

    private static String commandGroups(Help help) {
        Map<String, CommandLine> remaining =
                new LinkedHashMap<>(help.commandSpec().subcommands());
        StringBuilder text = new StringBuilder();
        for (Map.Entry<String, List<String>> group : COMMAND_GROUPS) {
            text.append(commandGroup(help, group.getKey(), take(remaining, group.getValue())));
        }
        List<CommandLine> special = take(remaining, SPECIAL_COMMANDS.getValue());
        return text
                + commandGroup(help, "Other commands", remaining.values())
                + commandGroup(help, SPECIAL_COMMANDS.getKey(), special);
    }

    private static List<CommandLine> take(Map<String, CommandLine> commands, List<String> names) {
        return names.stream().map(commands::remove).filter(Objects::nonNull).toList();
    }

    private static String commandGroup(Help help, String heading, Collection<CommandLine> commands) {
        Help.TextTable table = Help.TextTable.forColumns(
                help.colorScheme(),
                new Help.Column(COMMAND_COLUMN, 2, Help.Column.Overflow.SPAN),
                new Help.Column(WIDTH - COMMAND_COLUMN, 0, Help.Column.Overflow.WRAP));
        for (CommandLine command : commands) {
            table.addRowValues(
                    command.getCommandName(),
                    command.getCommandSpec().usageMessage().description()[0]);
        }
        return help.createHeading("%n%s:%n", heading) + table;
    }

    private static String synopsis(CommandSpec command) {
        List<String> words = new ArrayList<>(List.of(command.qualifiedName()));
        if (!command.subcommands().isEmpty()) {
            words.add("COMMAND");
        }
        command.options().stream()
                .filter(OptionSpec::required)
                .forEach(option -> words.add(mainName(option) + "=" + option.paramLabel()));
        command.positionalParameters().stream()
                .filter(parameter -> !parameter.hidden())
                .forEach(parameter -> words.add(parameter.paramLabel()));
        words.add("[OPTIONS]");
        return String.join(" ", words) + System.lineSeparator();
    }

    /** Returns an option's first long name. Any others are aliases. */
    static String mainName(OptionSpec option) {
        return Arrays.stream(option.names())
                .filter(name -> name.startsWith("--"))
                .findFirst()
                .orElseGet(option::longestName);
    }

    private static String options(Help help) {
        Map<Section, List<OptionSpec>> sections = new EnumMap<>(Section.class);
        for (OptionSpec option : help.commandSpec().options()) {
            if (!option.hidden()) {
                sections.computeIfAbsent(section(option), key -> new ArrayList<>())
                        .add(option);
            }
        }
        StringBuilder text = new StringBuilder();
        sections.forEach((section, options) -> {
            Help.Layout layout = help.createDefaultLayout();
            layout.addOptions(options, help.parameterLabelRenderer());
            text.append(help.createHeading("%n%s:%n", section.heading())).append(layout);
        });
        return text.toString();
    }

    private static Section section(OptionSpec option) {
        if (!(option.userObject() instanceof Field field)) {
            return Section.MAIN;
        }
        HelpGroup group = field.isAnnotationPresent(HelpGroup.class)
                ? field.getAnnotation(HelpGroup.class)
                : field.getDeclaringClass().getAnnotation(HelpGroup.class);
        return group == null ? Section.MAIN : group.value();
    }
}
