// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.HelpGroup;
import io.tagbahn.cli.console.HelpGroup.Section;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.TextFile;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select a Jena reasoner and its limits. */
@HelpGroup(Section.INFERENCE)
final class ReasonerOptions {

    private static final String REASONER = "--reasoner";
    private static final String WITH_TAGS = "--with-tags";
    private static final String WITHOUT_ONTOLOGY = "--without-ontology";
    private static final String TIMEOUT = "--reasoner-timeout";
    private static final String FACTS = "--reasoner-facts";

    @Option(
            names = REASONER,
            paramLabel = "NAME",
            description = "Infer with a Jena reasoner: rdfs, owl, or FILE.rules. Implies --infer client.")
    private @Nullable String reasoner;

    @Option(names = WITH_TAGS, description = "Let the reasoner also read the namespace's statement tags as facts.")
    private boolean withTags;

    @Option(
            names = WITHOUT_ONTOLOGY,
            paramLabel = "IRI",
            description = "Hide this ontology from the reasoner. Its stated hierarchy still matches. Repeatable.")
    private List<String> hiddenOntologies = new ArrayList<>();

    @Option(names = TIMEOUT, paramLabel = "DURATION", description = "Stop the reasoner after this time (default: 60s).")
    private @Nullable Duration timeout;

    @Option(
            names = FACTS,
            paramLabel = "N",
            description = "Stop the reasoner at this many facts in memory (default: 1000000).")
    private @Nullable Integer facts;

    boolean isGiven() {
        return reasoner != null || withTags || !hiddenOntologies.isEmpty();
    }

    boolean ignoresTags() {
        return reasoner != null && !withTags;
    }

    /** The selected reasoner; reads its rules file. */
    Optional<Reasoning> reasoning() {
        if (reasoner == null) {
            if (isGiven()) {
                throw new UsageError((withTags ? WITH_TAGS : WITHOUT_ONTOLOGY) + " needs " + REASONER);
            }
            if (timeout != null || facts != null) {
                throw new UsageError((timeout != null ? TIMEOUT : FACTS) + " needs " + REASONER);
            }
            return Optional.empty();
        }
        Reasoning reasoning = configured(reasoner);
        return Optional.of(withTags ? reasoning.withTags() : reasoning);
    }

    /** The reasoner for a SPARQL selector, which always reads the tags. */
    Reasoning forSelector() {
        return configured(Objects.requireNonNullElse(reasoner, "rdfs")).withTags();
    }

    private Reasoning configured(String name) {
        ReasoningLimits limits = limits();
        Reasoning reasoning = Reasoning.named(name, ReasonerOptions::readRules).withLimits(limits);
        for (String ontology : hiddenOntologies) {
            reasoning = reasoning.withoutOntology(ontologyIri(ontology));
        }
        return reasoning;
    }

    private static Iri ontologyIri(String text) {
        try {
            return new Iri(text.strip().replaceFirst("^<(.*)>$", "$1"));
        } catch (InvalidArgument e) {
            throw e.at(WITHOUT_ONTOLOGY);
        }
    }

    private ReasoningLimits limits() {
        try {
            return new ReasoningLimits(
                    timeout == null ? ReasoningLimits.DEFAULT.time() : timeout,
                    facts == null ? ReasoningLimits.DEFAULT.size() : facts);
        } catch (InvalidArgument e) {
            throw atOption(e);
        }
    }

    private static byte[] readRules(String file) {
        if (!file.strip().toLowerCase(Locale.ROOT).endsWith(".rules") && !new File(file).exists()) {
            throw new InvalidArgument(REASONER, "'" + file + "' must be rdfs, owl, or a .rules file");
        }
        try {
            return TextFile.readBytes(Path.of(file), Reasoning.RULES_BYTES_MAX);
        } catch (BadTextFile e) {
            throw new InvalidArgument(file, e.reason());
        }
    }

    /** Rewrites an error of the reasoner to name the option that the user can change. */
    static InvalidArgument atOption(InvalidArgument error) {
        return switch (error.field()) {
            case ReasoningLimits.TIME -> error.at(TIMEOUT);
            case ReasoningLimits.SIZE -> error.at(FACTS);
            case "reasoner" -> error.at(REASONER);
            default -> error;
        };
    }
}
