// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes the errors and diagnostics of releases up to 0.5.0, which sent no causes and no kinds. No other code may act on the
 * words of a message.
 *
 * <p>The nodes and clients of those releases look for the same words, so the messages must keep them.
 *
 * @hidden
 */
@Internal
public final class ReleasedMessages {

    private static final Pattern UNKNOWN_NAMESPACE = Pattern.compile("namespace '[a-z0-9-]+' does not exist");
    private static final Pattern TERM_WARNING = Pattern.compile("the term '(.*?)' ", Pattern.DOTALL);

    private ReleasedMessages() {}

    /** Returns the cause of an error that has arrived without one. */
    public static Optional<ErrorCause> cause(RegistryException error) {
        String message = String.valueOf(error.getMessage());
        if ((error instanceof NotFound || error instanceof Overloaded)
                && UNKNOWN_NAMESPACE.matcher(message).lookingAt()) {
            return Optional.of(ErrorCause.UNKNOWN_NAMESPACE);
        } else if (error instanceof InvalidArgument && message.endsWith("raise limits.operator-statuses")) {
            return Optional.of(ErrorCause.OVERRIDE_LIMIT);
        } else if (error instanceof Overloaded && message.contains("needs more memory than this node has free")) {
            return Optional.of(ErrorCause.HEAP_LIMIT);
        }
        return Optional.empty();
    }

    /** Returns whether the warnings of an {@link OntologyReceipt} say that its change was superseded. */
    public static boolean isSuperseded(List<String> warnings) {
        return warnings.stream().anyMatch(warning -> warning.startsWith("not in effect"));
    }

    /** Classifies a diagnostic that has arrived without its kind. */
    public static Diagnostic diagnostic(String text) {
        Matcher warning = TERM_WARNING.matcher(text);
        if (!warning.lookingAt()) {
            return Diagnostic.hint(text);
        } else if (text.contains("' is not a concept, and no available instance has it as its name or as a tag")) {
            return Diagnostic.meaningless(warning.group(1), text);
        } else if (text.contains("' is unknown: no ontology and no visible tag has it")) {
            return Diagnostic.unknown(warning.group(1), text);
        }
        return Diagnostic.doubtful(warning.group(1), text);
    }
}
