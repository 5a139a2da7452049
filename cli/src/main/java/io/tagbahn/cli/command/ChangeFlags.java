// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.model.ChangeOptions;
import io.tagbahn.model.OntologyImpact;
import io.tagbahn.model.OntologyReceipt;
import io.tagbahn.model.RegistryFault;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that decide whether an upload or removal of an ontology is applied. */
final class ChangeFlags {

    @Option(names = "--dry-run", description = "Show the impact without changing anything.")
    private boolean dryRun;

    @Option(
            names = "--if-safe",
            description = "Refuse the change, and exit with 2, if it is breaking or its impact report is incomplete.")
    private boolean ifSafe;

    @Option(
            names = {"-y", "--yes"},
            description = "Apply a breaking change without asking. Only a terminal asks.")
    private boolean yes;

    @Mixin
    private CallerOptions callers = new CallerOptions();

    /** The impact that a question has already shown. */
    private Optional<OntologyImpact> shown = Optional.empty();

    boolean isDryRun() {
        return dryRun;
    }

    /** Returns true if a registry that cannot report the impact may simply apply the change. */
    boolean needsNoReport() {
        return callers.options(dryRun, ifSafe).equals(ChangeOptions.APPLY);
    }

    /** Sends a change. On a terminal, one that is not safe is sent again once the user has confirmed it. */
    OntologyReceipt send(Environment environment, Function<ChangeOptions, OntologyReceipt> change) {
        if (dryRun || ifSafe || yes || !environment.out().isInteractive()) {
            if (!dryRun && !ifSafe) {
                callers.warnIfWaived(environment);
            }
            return change.apply(callers.options(dryRun, ifSafe));
        }
        OntologyReceipt attempt;
        try {
            attempt = change.apply(callers.options(false, true));
        } catch (RegistryFault e) {
            if (!e.isUnknownMethod()) {
                throw e;
            }
            return change.apply(ChangeOptions.APPLY); // a node of an earlier release
        }
        if (!attempt.refused()) {
            return attempt;
        }
        shown = attempt.impact();
        shown.ifPresent(impact -> ImpactOutput.print(environment.out(), impact));
        return environment.confirm("Apply this change?") ? change.apply(callers.options(false, false)) : attempt;
    }

    /** Returns what became of the change, for the first line of the output. */
    String outcome(OntologyReceipt receipt, String applied) {
        if (dryRun) {
            return "dry run";
        }
        return receipt.refused() ? "refused" : applied;
    }

    /** Prints the impact, unless the user has just seen it, and the warnings. */
    void print(Environment environment, OntologyReceipt receipt) {
        if (dryRun && receipt.impact().isEmpty()) {
            environment.printWarning("the node runs an earlier release, which does not report the impact");
        } else if (dryRun && receipt.impact().equals(Optional.of(OntologyImpact.NONE))) {
            environment.out().line("No service, token or caller is affected.");
        } else if (!receipt.impact().equals(shown)) {
            receipt.impact().ifPresent(impact -> ImpactOutput.print(environment.out(), impact));
        }
        environment.out().flush();
        receipt.warnings().forEach(environment::printWarning);
    }

    /** Returns the exit code, and says why if the change was refused. */
    static int exitCode(Environment environment, OntologyReceipt receipt) {
        if (!receipt.refused()) {
            return ExitCode.DONE;
        }
        environment.printStatus(
                receipt.impact().map(OntologyImpact::refusalReason).orElse("the change is refused")
                        + "; nothing was changed");

        return ExitCode.USAGE;
    }
}
