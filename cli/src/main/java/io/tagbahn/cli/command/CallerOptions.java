// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.model.ChangeOptions;
import io.tagbahn.model.InvalidArgument;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say which callers count when the registry checks a change. */
final class CallerOptions {
    @Option(
            names = "--callers-since",
            paramLabel = "DURATION",
            description = "Consider the callers seen within this time. Default: 1d.")
    private @Nullable Duration since;

    @Option(
            names = "--ignore-caller",
            paramLabel = "NAME",
            description = "Leave this caller out of the check. Repeatable.")
    private List<String> ignored = new ArrayList<>();

    @Option(
            names = "--allow-incomplete",
            description = "Accept gaps in the record of callers. Known callers are still checked.")
    private boolean allowIncomplete;

    ChangeOptions options(boolean dryRun, boolean ifSafe) {
        try {
            return new ChangeOptions(dryRun, ifSafe, Optional.ofNullable(since), Set.copyOf(ignored), allowIncomplete);
        } catch (InvalidArgument e) {
            throw e.at(e.field().equals("ignoreCaller") ? "--ignore-caller" : "--callers-since");
        }
    }

    /** Says so if a waiver was given for a change that nothing can refuse. */
    void warnIfWaived(Environment environment) {
        if (!ignored.isEmpty() || allowIncomplete) {
            environment.printWarning("without --if-safe, the change is applied whoever it harms; "
                    + (ignored.isEmpty() ? "--allow-incomplete" : "--ignore-caller") + " only shortens the warnings");
        }
    }

    /** Shortens {@code --callers-since} to a time that selects the same callers, because the registry keeps no older ones. */
    void limitSince(Duration retention) {
        if (since != null && since.compareTo(retention) > 0) {
            since = retention;
        }
    }
}
