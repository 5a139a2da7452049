// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import io.tagbahn.cli.console.UsageError;
import io.tagbahn.text.Suggestions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Words a parser error, with a suggestion for a mistyped option or command. */
final class Corrections {

    /** What other tools call our options and commands. The first that the command has is suggested. */
    private static final Map<String, List<String>> SYNONYMS = Map.ofEntries(
            Map.entry("--host", List.of("--address", "--registry", "--listen")),
            Map.entry("--port", List.of("--listen", "--base-port", "--registry")),
            Map.entry("--bind", List.of("--listen")),
            Map.entry("--server", List.of("--registry")),
            Map.entry("--url", List.of("--registry")),
            Map.entry("--service", List.of("--name", "--tag")),
            Map.entry("--name", List.of("--tag", "--id")),
            Map.entry("--lease", List.of("--ttl")),
            Map.entry("--join", List.of("--seed")),
            Map.entry("--format", List.of("--output")),
            Map.entry("status", List.of("node")),
            Map.entry("nodes", List.of("members")),
            Map.entry("agent", List.of("serve")),
            Map.entry("ns", List.of("namespace")),
            Map.entry("acl", List.of("token")),
            Map.entry("get", List.of("services", "list")),
            Map.entry("catalog", List.of("services")),
            Map.entry("drain", List.of("set-status")),
            Map.entry("maint", List.of("set-status")),
            Map.entry("delete", List.of("deregister")));

    private static final Pattern ONE_DASH = Pattern.compile("-[a-z][a-z-]+");

    private Corrections() {}

    /**
     * Refuses a long option with one dash, as Consul writes it. The parser would read {@code -name} as {@code -n ame}.
     *
     * @throws UsageError if there is one
     */
    static void checkDashes(CommandSpec root, List<String> words) {
        for (int i = 0; i < words.size() && !words.get(i).equals("--"); i++) {
            String name = words.get(i).split("=", 2)[0];
            if (ONE_DASH.matcher(name).matches()) {
                TypedArguments before = TypedArguments.of(root, words.subList(0, i));
                if (before.awaiting().isEmpty() && before.command().optionsMap().containsKey("-" + name)) {
                    throw new UsageError("unknown option '" + name + "' (did you mean -" + name + "?)");
                }
            }
        }
    }

    static String describe(ParameterException error, String... args) {
        CommandLine command = error.getCommandLine();
        List<String> unmatched = command.getUnmatchedArguments();
        TypedArguments arguments = TypedArguments.of(command.getCommandSpec().root(), List.of(args));
        if (unmatched.isEmpty()) {
            return (mayBeMisplaced(error, arguments)
                            ? MisplacedArguments.describe(arguments)
                            : Optional.<String>empty())
                    .orElse(String.valueOf(error.getMessage()));
        }
        // A mistyped option comes first: it is also the reason why a required one is missing.
        Optional<String> option =
                unmatched.stream().filter(word -> word.startsWith("-")).findFirst();
        if (option.isPresent()) {
            String typed = option.get().split("=", 2)[0];
            List<String> names = command.getCommandSpec().options().stream()
                    .flatMap(each -> Stream.of(each.names()))
                    .filter(name -> name.startsWith("--"))
                    .toList();
            return "unknown option '" + typed + "'" + suggestion(typed.replaceFirst("^-+", ""), "--", names);
        }
        String word = unmatched.get(0);
        return command.getSubcommands().isEmpty()
                ? MisplacedArguments.describe(arguments)
                        .orElse("unexpected argument '" + word
                                + "'; put it after an option, and quote a value that contains spaces")
                : "unknown command '" + word + "'"
                        + suggestion(
                                word, "", List.copyOf(command.getSubcommands().keySet()));
    }

    /** Returns true if a required option is absent, and a positional parameter may have taken its value. */
    private static boolean mayBeMisplaced(ParameterException error, TypedArguments arguments) {
        return error instanceof MissingParameterException missing
                && arguments.awaiting().isEmpty()
                && missing.getMissing().stream().allMatch(argument -> argument.isOption() && argument.required())
                && arguments.command().positionalParameters().stream().noneMatch(ArgSpec::required);
    }

    private static String suggestion(String typed, String dashes, List<String> names) {
        List<String> bare =
                names.stream().map(name -> name.substring(dashes.length())).toList();
        return Stream.concat(Stream.of(dashes + typed), SYNONYMS.getOrDefault(dashes + typed, List.of()).stream())
                .filter(names::contains)
                .findFirst()
                .or(() -> Suggestions.nearest(typed, bare)
                        .or(() -> bare.stream()
                                .filter(name ->
                                        typed.length() > 2 && (name.startsWith(typed) || typed.startsWith(name)))
                                .findFirst())
                        .map(name -> dashes + name))
                .map(name -> " (did you mean " + name + "?)")
                .orElse("");
    }
}
