// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import io.tagbahn.bench.calls.Policy;
import io.tagbahn.cli.bench.BenchCommand;
import io.tagbahn.cli.command.CallersCommand;
import io.tagbahn.cli.command.ClusterCommand;
import io.tagbahn.cli.command.ConceptsCommand;
import io.tagbahn.cli.command.DemoCommand;
import io.tagbahn.cli.command.DeregisterCommand;
import io.tagbahn.cli.command.DescribeCommand;
import io.tagbahn.cli.command.DescriptionsCommand;
import io.tagbahn.cli.command.DiscoverCommand;
import io.tagbahn.cli.command.DiscoverCommand.Inference;
import io.tagbahn.cli.command.DiscoverCommand.Mode;
import io.tagbahn.cli.command.InstancesCommand;
import io.tagbahn.cli.command.KeysCommand;
import io.tagbahn.cli.command.KeysCommand.Action;
import io.tagbahn.cli.command.MembersCommand;
import io.tagbahn.cli.command.NamesCommand;
import io.tagbahn.cli.command.NamespaceCommand;
import io.tagbahn.cli.command.NodeCommand;
import io.tagbahn.cli.command.OntologyCommand;
import io.tagbahn.cli.command.OverridesCommand;
import io.tagbahn.cli.command.OwnersCommand;
import io.tagbahn.cli.command.PlanCommand;
import io.tagbahn.cli.command.RegisterCommand;
import io.tagbahn.cli.command.RouteCommand;
import io.tagbahn.cli.command.RouterOptions.Balance;
import io.tagbahn.cli.command.ServeCommand;
import io.tagbahn.cli.command.ServicesCommand;
import io.tagbahn.cli.command.SetStatusCommand;
import io.tagbahn.cli.command.SetStatusCommand.Status;
import io.tagbahn.cli.command.SetWeightCommand;
import io.tagbahn.cli.command.ToTagsCommand;
import io.tagbahn.cli.command.TokenCommand;
import io.tagbahn.cli.command.WatchCommand;
import io.tagbahn.cli.console.ChangesRegistry;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.Failure;
import io.tagbahn.cli.console.JsonOption.Format;
import io.tagbahn.cli.console.OutputFailure;
import io.tagbahn.cli.console.TerminalText;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.cli.sync.ApplyCommand;
import io.tagbahn.cli.sync.ExportCommand;
import io.tagbahn.cli.sync.ImportCommand;
import io.tagbahn.cli.sync.ImportCommand.Product;
import io.tagbahn.cli.sync.SnapshotCommand;
import io.tagbahn.model.HostPort;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.logging.Level;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;

/** One invocation of {@code tagbahn}: parses the arguments, runs a subcommand and reports errors. */
final class Tagbahn {

    /**
     * An end-of-options delimiter that no argument can contain. Used when {@code --} is absent, so that {@code --id=--}
     * is an ordinary id.
     */
    private static final String NO_DELIMITER = "\0";

    private final Environment environment;

    /** True once a failure of standard output has been reported. */
    private boolean outputFailed;

    Tagbahn(Environment environment) {
        this.environment = environment;
    }

    /** Runs the command and returns its exit code; never throws. */
    int run(String... args) {
        int exitCode;
        try {
            checkEncoding(args);
            String[] words = withHelpAsOption(args);
            CommandLine parser = commandLineFor(words);
            Corrections.checkDashes(parser.getCommandSpec(), List.of(words));
            exitCode = parser.setEndOfOptionsDelimiter(Arrays.asList(args).contains("--") ? "--" : NO_DELIMITER)
                    .execute(words);
        } catch (UsageError | OutOfMemoryError e) {
            exitCode = report(e);
        }
        try {
            environment.out().flush();
        } catch (OutputFailure e) {
            exitCode = outputFailed ? exitCode : report(e);
        }
        environment.err().flush();
        return exitCode;
    }

    /** Rewrites {@code help token create} and {@code token help create} as {@code token create --help}. */
    private String[] withHelpAsOption(String... args) {
        List<String> words = new ArrayList<>(List.of(args));
        int at = words.indexOf("help");
        if (at != 0
                && (at != 1
                        || commandLineFor(args).getSubcommands().values().stream()
                                .allMatch(command -> command.getSubcommands().isEmpty()))) {
            return args;
        }
        words.remove(at);
        // With --help, the parser would not report an unknown command.
        if (words.isEmpty() || commands().containsKey(words.get(0))) {
            words.add("--help");
        }
        return words.toArray(String[]::new);
    }

    /** The JVM replaces invalid UTF-8 with U+FFFD. Such an argument is corrupt and must not be registered. */
    private static void checkEncoding(String... args) {
        for (String arg : args) {
            if (arg.indexOf('\uFFFD') >= 0) {
                throw new UsageError("argument '" + arg + "' is not valid UTF-8 (or the locale is not UTF-8)");
            }
        }
    }

    /** Builds the parser for all commands. */
    CommandLine commandLine() {
        return build(commands().values());
    }

    /** Builds the parser for only the named command if possible, which shortens startup. */
    private CommandLine commandLineFor(String... args) {
        Supplier<Object> first = args.length == 0 ? null : commands().get(args[0]);
        return first == null ? commandLine() : build(List.of(first));
    }

    private Map<String, Supplier<Object>> commands() {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("demo", () -> new DemoCommand(environment));
        commands.put("serve", () -> new ServeCommand(environment));
        commands.put("cluster", () -> new ClusterCommand(environment));
        commands.put("route", () -> new RouteCommand(environment));
        commands.put("keys", () -> new KeysCommand(environment));
        commands.put("register", () -> new RegisterCommand(environment));
        commands.put("deregister", () -> new DeregisterCommand(environment));
        commands.put("set-status", () -> new SetStatusCommand(environment));
        commands.put("set-weight", () -> new SetWeightCommand(environment));
        commands.put("overrides", () -> new OverridesCommand(environment));
        commands.put("apply", () -> new ApplyCommand(environment));
        commands.put("export", () -> new ExportCommand(environment));
        commands.put("import", () -> new ImportCommand(environment));
        commands.put(
                "snapshot",
                () -> new CommandLine(new SnapshotCommand())
                        .addSubcommand(new SnapshotCommand.Save(environment))
                        .addSubcommand(new SnapshotCommand.Restore(environment)));
        commands.put("discover", () -> new DiscoverCommand(environment));
        commands.put(
                "ontology",
                () -> new CommandLine(new OntologyCommand())
                        .addSubcommand(new OntologyCommand.Put(environment))
                        .addSubcommand(new OntologyCommand.Get(environment))
                        .addSubcommand(new OntologyCommand.ListOntologies(environment))
                        .addSubcommand(new OntologyCommand.Remove(environment)));
        commands.put(
                "token",
                () -> new CommandLine(new TokenCommand())
                        .addSubcommand(new TokenCommand.Bootstrap(environment))
                        .addSubcommand(new TokenCommand.Create(environment))
                        .addSubcommand(new TokenCommand.ListTokens(environment))
                        .addSubcommand(new TokenCommand.Revoke(environment)));
        commands.put(
                "namespace",
                () -> new CommandLine(new NamespaceCommand())
                        .addSubcommand(new NamespaceCommand.Create(environment))
                        .addSubcommand(new NamespaceCommand.Change(environment))
                        .addSubcommand(new NamespaceCommand.ListNamespaces(environment))
                        .addSubcommand(new NamespaceCommand.Delete(environment)));
        commands.put("watch", () -> new WatchCommand(environment));
        commands.put("callers", () -> new CallersCommand(environment));
        commands.put("services", () -> new ServicesCommand(environment));
        commands.put("instances", () -> new InstancesCommand(environment));
        commands.put("describe", () -> new DescribeCommand(environment));
        commands.put("concepts", () -> new ConceptsCommand(environment));
        commands.put("descriptions", () -> new DescriptionsCommand(environment));
        commands.put("to-tags", () -> new ToTagsCommand(environment));
        commands.put("names", () -> new NamesCommand(environment));
        commands.put("node", () -> new NodeCommand(environment));
        commands.put("members", () -> new MembersCommand(environment));
        commands.put("owners", () -> new OwnersCommand(environment));
        commands.put("plan", () -> new PlanCommand(environment));
        commands.put("bench", () -> new BenchCommand(environment).commandLine());
        commands.put("completion", () -> new CompletionCommand(environment, this::commandLineFor));
        commands.put("version", () -> new VersionCommand(environment));
        return commands;
    }

    private CommandLine build(Collection<Supplier<Object>> subcommands) {
        CommandLine command = new CommandLine(new Root());
        subcommands.forEach(each -> command.addSubcommand(each.get()));
        addCommonOptions(command);
        command.registerConverter(HostPort.class, Converters::hostPort);
        command.registerConverter(Duration.class, Converters::duration);
        command.registerConverter(Path.class, Converters::path);
        // A JVM can crash while it writes the class archive if one class has the same picocli lambda twice.
        CommandLine.ITypeConverter<Integer> integer = Converters::integer;
        CommandLine.ITypeConverter<Long> longInteger = Converters::longInteger;
        command.registerConverter(int.class, integer);
        command.registerConverter(Integer.class, integer);
        command.registerConverter(long.class, longInteger);
        command.registerConverter(Long.class, longInteger);
        command.registerConverter(Mode.class, Converters::mode);
        command.registerConverter(Inference.class, text -> Converters.constant(Inference.class, text));
        command.registerConverter(Action.class, text -> Converters.constant(Action.class, text));
        command.registerConverter(Status.class, text -> Converters.constant(Status.class, text));
        command.registerConverter(Policy.class, text -> Converters.constant(Policy.class, text));
        command.registerConverter(Balance.class, text -> Converters.constant(Balance.class, text));
        command.registerConverter(Format.class, text -> Converters.constant(Format.class, text));
        command.registerConverter(Product.class, text -> Converters.constant(Product.class, text));
        command.setExpandAtFiles(false);
        HelpLayout.apply(command);
        command.setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.OFF));
        command.setOut(new PrintWriter(environment.out().writer()));
        command.setErr(new PrintWriter(environment.err(), true, StandardCharsets.UTF_8));
        command.setParameterExceptionHandler(this::reportUsageError);
        command.setExecutionStrategy(parsed -> {
            try {
                String form = environment.variable("TAGBAHN_LOG_FORMAT").orElse("text");
                Logging.configure(environment.err(), level(parsed), Logging.Format.of(form));
            } catch (UsageError e) {
                return report(e);
            }
            ParseResult options = last(parsed);
            if (options.hasMatchedOption("--json")
                    && options.matchedOptionValue("--output", Format.JSON) != Format.JSON) {
                return report(new UsageError("--json cannot be combined with --output text"));
            }
            JoinedOptions.warnings(last(parsed)).forEach(environment::printWarning);
            return new RunLast().execute(parsed);
        });
        command.setExecutionExceptionHandler((error, at, parsed) -> report(
                error, isChange(last(parsed)) ? Failure.ofChange(error) : Failure.of(error), verbosity(parsed) > 0));
        return command;
    }

    private static void addCommonOptions(CommandLine command) {
        command.addMixin("common", new CommonOptions());
        // A command with aliases is listed under each of them.
        command.getSubcommands().values().stream().distinct().forEach(Tagbahn::addCommonOptions);
    }

    private int reportUsageError(ParameterException error, String... args) {
        environment.printStatus(oneLine(Corrections.describe(error, args)));
        String command = error.getCommandLine().getCommandSpec().qualifiedName();
        environment.err().println("Run '" + command + " --help' for usage.");
        return ExitCode.USAGE;
    }

    private static boolean isChange(ParseResult options) {
        return options.commandSpec().userObject().getClass().isAnnotationPresent(ChangesRegistry.class)
                && !options.matchedOptionValue("--dry-run", false);
    }

    private int report(Throwable error) {
        return report(error, Failure.of(error), false);
    }

    private int report(Throwable error, Failure failure, boolean verbose) {
        if (error instanceof OutputFailure output && output.brokenPipe()) {
            outputFailed = true;
            return ExitCode.DONE;
        }
        environment.printStatus(oneLine(failure.message()));
        outputFailed |= error instanceof OutputFailure;
        failure.hint().ifPresent(environment::printHint);
        if (verbose) {
            environment.err().print(TerminalText.lines(Logging.stackTrace(error)));
        }
        return failure.exitCode();
    }

    private static String oneLine(String message) {
        return message.strip().replaceAll("\\s*\\R\\s*", "; ");
    }

    private static Level level(ParseResult parsed) {
        Object command = last(parsed).commandSpec().userObject();
        boolean daemon = command instanceof ServeCommand || command instanceof RouteCommand;
        return switch (verbosity(parsed)) {
            case 0 -> daemon ? Level.INFO : Level.SEVERE;
            case 1 -> daemon ? Level.FINE : Level.INFO;
            default -> Level.FINE;
        };
    }

    private static int verbosity(ParseResult parsed) {
        int given = 0;
        for (ParseResult each : parsed.asCommandLineList().stream()
                .map(CommandLine::getParseResult)
                .toList()) {
            given += each.matchedOptionValue("--verbose", new boolean[0]).length;
        }
        return given;
    }

    private static ParseResult last(ParseResult parsed) {
        ParseResult last = parsed;
        while (last.hasSubcommand()) {
            last = last.subcommand();
        }
        return last;
    }

    /** The top-level command. */
    @Command(
            name = "tagbahn",
            description = "Register services and find them by name, tag or concept.",
            footer = {
                "",
                "Exit codes: 0 success, 1 nothing found, 2 invalid usage or rejected input,",
                "3 registry unreachable or not ready.",
                "Run 'tagbahn help COMMAND' for a command's options, or 'tagbahn demo' for an example."
            })
    private static final class Root {}
}
