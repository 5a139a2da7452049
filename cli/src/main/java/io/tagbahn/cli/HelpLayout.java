// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import io.tagbahn.cli.console.HelpGroup;
import io.tagbahn.cli.console.HelpGroup.Section;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Formats {@code --help}: a one-line synopsis, then the options under their {@link HelpGroup} headings. */
final class HelpLayout {

    private static final int WIDTH = 100;
    private static final int OPTION_COLUMN_MAX = 26;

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

        // Show the subcommands before the options.
        List<String> sections = new ArrayList<>(command.getHelpSectionKeys());
        sections.remove(UsageMessageSpec.SECTION_KEY_OPTION_LIST);
        sections.add(
                sections.indexOf(UsageMessageSpec.SECTION_KEY_COMMAND_LIST) + 1,
                UsageMessageSpec.SECTION_KEY_OPTION_LIST);
        usage.sectionKeys(sections);

        command.getSubcommands().values().forEach(HelpLayout::apply);
    }

    private static String synopsis(CommandSpec command) {
        List<String> words = new ArrayList<>(List.of(command.qualifiedName()));
        if (!command.subcommands().isEmpty()) {
            words.add("COMMAND");
        }
        command.options().stream()
                .filter(OptionSpec::required)
                .forEach(option -> words.add(option.longestName() + "=" + option.paramLabel()));
        command.positionalParameters().stream()
                .filter(parameter -> !parameter.hidden())
                .forEach(parameter -> words.add(parameter.paramLabel()));
        words.add("[OPTIONS]");
        return String.join(" ", words) + System.lineSeparator();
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
