// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.reference;

import static io.tagbahn.cli.reference.Markdown.code;
import static io.tagbahn.cli.reference.Markdown.codes;
import static io.tagbahn.cli.reference.Markdown.escape;
import static io.tagbahn.cli.reference.Markdown.link;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The reference of the commands, from the same model as {@code --help}. */
public final class CommandsPage {

    /** An option that this many commands describe alike is listed once. */
    private static final int COMMON_USES_MIN = 5;

    private static final List<String> HEADINGS = List.of("Option", "Description");

    private record Option(String name, String syntax, String description) {

        static Option of(ArgSpec argument) {
            String description = escape(String.join(" ", argument.description()).formatted());
            if (argument instanceof OptionSpec option) {
                String value = option.arity().max() == 0 ? "" : " " + option.paramLabel();
                return new Option(option.longestName(), String.join(", ", option.names()) + value, description);
            }
            return new Option(argument.paramLabel(), argument.paramLabel(), description);
        }

        List<String> row() {
            return List.of(code(syntax), description);
        }
    }

    private CommandsPage() {}

    /** Returns the page of all commands but the benchmarks. */
    public static String of(CommandLine root) {
        return page(
                root.getCommandSpec(),
                descendants(root.getCommandSpec())
                        .filter(command -> !title(command).startsWith("bench"))
                        .toList(),
                """
                # Commands

                This page has the same text as `tagbahn help COMMAND`. [Files](files.md) describes exit codes, JSON
                output and the syntax of tags. The [benchmarks](bench-commands.md) have a page of their own.
                """);
    }

    public static String ofBenchmarks(CommandLine root) {
        CommandSpec bench = requireNonNull(root.getSubcommands().get("bench")).getCommandSpec();
        return page(bench, descendants(bench).toList(), """
                # Benchmark commands

                This page has the same text as `tagbahn help bench NAME`. [Benchmarks](../benchmarks.md) has the results.
                """);
    }

    private static String page(CommandSpec parent, List<CommandSpec> commands, String introduction) {
        Map<String, Option> common = commonOptions(commands);
        Markdown page = new Markdown()
                .add(introduction)
                .table(
                        List.of("Command", "Purpose"),
                        commands.stream()
                                .filter(command -> command.parent().equals(parent))
                                .map(command -> List.of(link(title(command)), purpose(command)))
                                .toList())
                .add("## Common options")
                .add("Each command lists those that it takes.")
                .table(HEADINGS, common.values().stream().map(Option::row).toList());
        commands.forEach(
                command -> addCommand(page, command.parent().equals(parent) ? "## " : "### ", command, common));
        return page.toString();
    }

    private static void addCommand(Markdown page, String level, CommandSpec command, Map<String, Option> common) {
        UsageMessageSpec usage = command.usageMessage();
        CommandLine parser = command.commandLine();
        String synopsis = requireNonNull(parser.getHelpSectionMap().get(UsageMessageSpec.SECTION_KEY_SYNOPSIS))
                .render(parser.getHelp());
        page.add(level + title(command))
                .add(code(synopsis.strip()))
                .add(escape(lines(usage.description())))
                .add(command.aliases().length == 0 ? "" : "Aliases: " + codes(List.of(command.aliases())) + ".")
                .table(
                        HEADINGS,
                        options(command)
                                .filter(option -> !common.containsValue(option))
                                .map(Option::row)
                                .toList());
        List<String> names =
                options(command).filter(common::containsValue).map(Option::name).toList();
        page.add("[Common options](#common-options): " + codes(names) + ".");
        String footer = lines(usage.footer()).strip();
        page.add(footer.isEmpty() ? "" : "```text\n" + footer + "\n```");
    }

    /** Returns the most used description of each widely used option, by name. */
    private static Map<String, Option> commonOptions(List<CommandSpec> commands) {
        Map<Option, Long> uses = commands.stream()
                .flatMap(CommandsPage::options)
                .collect(groupingBy(option -> option, LinkedHashMap::new, counting()));
        Map<String, Option> common = new TreeMap<>();
        uses.entrySet().stream()
                .filter(entry -> entry.getValue() >= COMMON_USES_MIN)
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .forEach(entry -> common.putIfAbsent(entry.getKey().name(), entry.getKey()));
        return common;
    }

    private static Stream<CommandSpec> descendants(CommandSpec parent) {
        return parent.subcommands().values().stream()
                .distinct()
                .map(CommandLine::getCommandSpec)
                .filter(command -> !command.usageMessage().hidden())
                .flatMap(command -> Stream.concat(Stream.of(command), descendants(command)));
    }

    private static Stream<Option> options(CommandSpec command) {
        return Stream.concat(command.positionalParameters().stream(), command.options().stream())
                .filter(argument -> !argument.hidden())
                .map(Option::of);
    }

    private static String title(CommandSpec command) {
        return command.qualifiedName().substring(command.root().name().length() + 1);
    }

    private static String purpose(CommandSpec command) {
        return escape(command.usageMessage().description()[0].formatted());
    }

    /** Help texts are format strings. */
    private static String lines(String[] help) {
        return String.join("\n", help).formatted();
    }
}
