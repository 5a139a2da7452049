// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The arguments of a command line that is unfinished or wrong, so that the parser would reject it.
 *
 * @param command the innermost command that they name
 * @param options the last value of each known option, by its main name; empty for a flag
 * @param positionals the words before any {@code --} that are neither options nor their values
 * @param awaiting the option at the end of the line, if its value is still to come
 */
record TypedArguments(
        CommandSpec command, Map<String, String> options, List<String> positionals, Optional<OptionSpec> awaiting) {

    /** @param words the arguments after the program's name */
    static TypedArguments of(CommandSpec root, List<String> words) {
        CommandSpec command = root;
        Map<String, String> options = new LinkedHashMap<>();
        List<String> positionals = new ArrayList<>();
        OptionSpec awaiting = null;
        for (String word : words) {
            CommandLine subcommand = command.subcommands().get(word);
            if (awaiting != null) {
                options.put(HelpLayout.mainName(awaiting), word);
                awaiting = null;
            } else if (word.equals("--")) {
                break;
            } else if (subcommand != null) {
                command = subcommand.getCommandSpec();
            } else if (!word.startsWith("-")) {
                positionals.add(word);
            } else {
                String[] parts = word.split("=", 2);
                OptionSpec option = command.optionsMap().get(parts[0]);
                if (option != null && parts.length == 1 && option.arity().min() > 0) {
                    awaiting = option;
                } else if (option != null) {
                    options.put(HelpLayout.mainName(option), parts.length == 2 ? parts[1] : "");
                }
            }
        }
        return new TypedArguments(command, options, positionals, Optional.ofNullable(awaiting));
    }

    /** Returns the command without the program's name, such as {@code token create}. */
    String commandName() {
        return command.qualifiedName().replaceFirst("^\\S+ ?", "");
    }
}
