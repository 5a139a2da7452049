// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Every released command, flag and exit code still exists. */
final class ReleasedCommandsTest {

    @Test
    void everyCommandAndFlagStillExists() throws IOException {
        SortedSet<String> lines = new TreeSet<>();
        describe(CommandSyntaxTest.grammar(), lines);
        Released.assertNothingRemoved("commands.txt", lines);
    }

    @Test
    void exitCodesKeepTheirMeaning(@TempDir Path data) throws IOException {
        try (TestingNode node = TestingNode.start(data);
                Socket notListening = new Socket()) {
            notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            String unreachable = "127.0.0.1:" + notListening.getLocalPort();

            SortedSet<String> lines = new TreeSet<>();
            lines.add(TestingRun.at(node, "members").exitCode() + " success");
            lines.add(TestingRun.of("--help").exitCode() + " help");
            lines.add(TestingRun.at(node, "discover", "--name", "books").exitCode() + " nothing found");
            lines.add(TestingRun.of("no-such-command").exitCode() + " unknown command");
            lines.add(TestingRun.at(node, "names", "--no-such-flag").exitCode() + " unknown flag");
            lines.add(TestingRun.of("serve", "--set", "no.such=key").exitCode() + " invalid setting");
            lines.add(TestingRun.of("names", "--registry", unreachable).exitCode() + " registry unreachable");
            Released.assertNothingRemoved("exit-codes.txt", lines);
        }
    }

    /** Writes one line per permission, so that allowing more only adds lines. */
    private static void describe(CommandLine command, SortedSet<String> lines) {
        CommandSpec spec = command.getCommandSpec();
        String name = spec.qualifiedName();
        lines.add(name);
        for (OptionSpec option : spec.options()) {
            for (String flag : option.names()) {
                lines.add(name + " " + flag + (option.arity().max() == 0 ? "" : " VALUE"));
                describe(name + " " + flag, option, lines);
            }
        }
        for (PositionalParamSpec parameter : spec.positionalParameters()) {
            String position = name + " argument " + parameter.index().min();
            lines.add(position);
            describe(position, parameter, lines);
        }
        command.getSubcommands().values().forEach(subcommand -> describe(subcommand, lines));
    }

    private static void describe(String name, ArgSpec argument, SortedSet<String> lines) {
        if (!argument.required()) {
            lines.add(name + " is optional");
        }
        if (argument.isMultiValue()) {
            lines.add(name + " is repeatable");
        }
        if (argument.type().isEnum()) {
            for (Object constant : argument.type().getEnumConstants()) {
                lines.add(name + " accepts " + ((Enum<?>) constant).name());
            }
        }
    }
}
