// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.Description;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Reads a provider's description for {@code register} and {@code to-tags}. */
final class DescriptionOptions {

    private static final String STANDARD_INPUT = "standard input";

    @Option(
            names = "--provider",
            paramLabel = "IRI",
            description =
                    "Name the description's provider, in full or with a prefix of the file. Default: <>, or else the only root.")
    private @Nullable String provider;

    boolean namesProvider() {
        return provider != null;
    }

    static boolean isStandardInput(Path file) {
        return file.toString().equals("-");
    }

    /** Reads a description, and prints its warnings. */
    Description read(Path file, Environment environment) {
        Description description = isStandardInput(file) ? readStandardInput(environment) : read(file);
        description.warnings().forEach(environment::printWarning);
        return description;
    }

    private Description read(Path file) {
        return provider == null ? Description.read(file) : Description.read(file, provider);
    }

    private Description readStandardInput(Environment environment) {
        try {
            // The extra byte makes the reader refuse a document that is too long.
            byte[] document = environment.in().readNBytes(Description.BYTES_MAX + 1);
            return provider == null
                    ? Description.read(STANDARD_INPUT, document)
                    : Description.read(STANDARD_INPUT, document, provider);
        } catch (IOException e) {
            throw new InvalidArgument(STANDARD_INPUT, Causes.reason(e), e);
        }
    }
}
