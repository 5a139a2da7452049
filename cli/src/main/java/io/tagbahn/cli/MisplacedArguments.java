// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Model.OptionSpec;

/** Finds the options that were left out before bare arguments, as in {@code tagbahn route cards}. */
final class MisplacedArguments {

    private static final Pattern ADDRESS = Pattern.compile("[^/\\s]+:\\d+");
    private static final List<String> ADDRESS_OPTIONS = List.of("--address", "--listen", "--registry");

    /** The option that a bare word most likely belongs to, once the command's required options are given. */
    private static final Map<String, String> MAIN_OPTIONS = Map.of(
            "names", "--prefix-filter",
            "serve", "--config",
            "cluster", "--nodes",
            "route", "--to",
            "export", "--namespace",
            "token create", "--scope");

    private MisplacedArguments() {}

    /** Returns a message that suggests an option for each bare argument, or nothing if one of them fits none. */
    static Optional<String> describe(TypedArguments typed) {
        List<String> words = typed.positionals();
        Set<String> taken = new HashSet<>(typed.options().keySet());
        List<String> corrected = new ArrayList<>();
        for (String word : words) {
            Optional<String> option = candidates(typed, word)
                    .filter(name -> typed.command().optionsMap().containsKey(name) && !taken.contains(name))
                    .findFirst();
            if (option.isEmpty()) {
                return Optional.empty();
            }
            taken.add(option.get());
            corrected.add(option.get() + " " + ShellLine.escape(word));
        }
        return words.stream()
                .findFirst()
                .map(word -> "unexpected argument '" + word + "' (did you mean " + String.join(" ", corrected) + "?)");
    }

    private static Stream<String> candidates(TypedArguments typed, String word) {
        Stream<String> required =
                typed.command().options().stream().filter(OptionSpec::required).map(HelpLayout::mainName);
        if (ADDRESS.matcher(word).matches()) {
            return Stream.concat(ADDRESS_OPTIONS.stream(), required);
        }
        return Stream.concat(required, Stream.ofNullable(MAIN_OPTIONS.get(typed.commandName())));
    }
}
