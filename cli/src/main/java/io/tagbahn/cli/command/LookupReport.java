// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import com.google.gson.JsonObject;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.terms.TermExpander;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Namespace;

/** A result that {@code discover} and {@code watch} print. */
interface LookupReport {

    /** Returns the number of things found. */
    int count();

    DegradedReason degradedReason();

    JsonObject json();

    /** Prints what was found to standard output, with the namespace of each instance that is not in the requested one. */
    void printMatches(Environment environment, TermExpander terms, Namespace requested);

    /** Prints the warnings to standard error. */
    void printWarnings(Environment environment, TermExpander terms);

    /** Prints the matches and the warnings. */
    default void print(Environment environment, TermExpander terms, Namespace requested) {
        printMatches(environment, terms, requested);
        printWarnings(environment, terms);
        if (count() == 0) {
            environment.printStatus(
                    requested.equals(Namespace.DEFAULT)
                            ? "nothing found"
                            : "nothing found in the namespace " + requested);
        }
    }

    /** An empty result that may be incomplete does not show that nothing is registered. */
    default int exitCode() {
        if (count() > 0) {
            return ExitCode.DONE;
        }
        return degradedReason() == DegradedReason.INCOMPLETE ? ExitCode.UNAVAILABLE : ExitCode.NOTHING_FOUND;
    }
}
