// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.registration;

import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Iri;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagWarning;
import io.tagbahn.semantics.internal.closure.Concepts;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.description.DescriptionText;
import io.tagbahn.semantics.internal.description.EditedTags;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.server.cluster.write.WriteResult;
import io.tagbahn.server.protocol.OperatorOverride;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds likely mistakes in a valid registration. */
final class RegistrationWarnings {

    /** Prefixes that are common in RDF and are not URI schemes. */
    private static final List<String> PREFIXES =
            List.of("rdf:", "rdfs:", "owl:", "xsd:", "schema:", "skos:", "foaf:", "dc:", "dcterms:");

    private final RegisterRequest request;
    private final TermClosure closure;
    private @Nullable Set<Iri> offered;
    private final Set<String> messages = new HashSet<>();
    private final boolean hasDescription;

    RegistrationWarnings(RegisterRequest request, TermClosure closure) {
        this.request = request;
        this.closure = closure;
        this.hasDescription = request.tags().stream()
                .anyMatch(tag -> tag instanceof Statement statement && OwnedIri.isOwned(statement.subject()));
    }

    /** Returns the warnings of the shapes, and those about the id, the host and the lease, which only a full registration sets. */
    static List<TagWarning> ofInstance(RegisterRequest request, WriteResult written) {
        List<TagWarning> warnings = new ArrayList<>();
        written.shapeWarnings().forEach(line -> warnings.add(new TagWarning("description", line)));
        if (request.mode() != RegisterMode.REPLACE) {
            return warnings;
        }
        if (written.displacing()) {
            warnings.add(
                    new TagWarning(
                            "id",
                            request.persistent()
                                    ? "replaced a running instance with this id, whose heartbeats now fail; use another id to keep both"
                                    : "replaced a persistent registration with this id, which will not return when the lease ends"));
        }
        OperatorOverride inherited = written.inherited();
        if (inherited.status() != InstanceStatus.UP) {
            warnings.add(ofOverride("status " + inherited.status(), "set-status ID up"));
        }
        inherited
                .weight()
                .value()
                .ifPresent(weight -> warnings.add(ofOverride("weight " + weight, "set-weight ID --clear")));
        Duration granted = written.lease();
        if (request.instance().host().isWildcard()) { // only a restore gets this far
            warnings.add(new TagWarning(
                    "host",
                    request.instance().host()
                            + " is an address to listen on, so each caller connects to its own machine;"
                            + " register an address at which callers can reach the instance"));
        }
        request.lease()
                .filter(requested -> requested.toMillis() != granted.toMillis())
                .ifPresent(requested -> warnings.add(new TagWarning(
                        "lease",
                        "requested " + requested.toMillis() + " ms, but granted " + granted.toMillis() + " ms, the "
                                + (requested.compareTo(granted) < 0 ? "shortest" : "longest")
                                + " lease that the registry allows")));
        return Collections.unmodifiableList(warnings);
    }

    /** Edited tags are accepted, because they work as long as all replicas have the same ones. */
    static Optional<TagWarning> ofDescription(RegisterRequest request) {
        if (request.mode() != RegisterMode.REPLACE || !EditedTags.areAmong(request.tags())) {
            return Optional.empty();
        }
        return Optional.of(new TagWarning(
                "description",
                "its tags have been edited, so reasoners leave out the description for all replicas as soon as their tags"
                        + " differ; change the document instead, and convert it again"));
    }

    private static TagWarning ofOverride(String value, String command) {
        return new TagWarning(
                "override",
                "the instance inherits " + value + " from an operator's override of its id; to end it, run 'tagbahn "
                        + command + "'");
    }

    /** Returns a warning if the tag seems to be written with prefixes, which only the command line expands. */
    static Optional<TagWarning> ofTag(Tag tag) {
        if (tag instanceof ServiceName name && looksLikeStatement(name.value())) {
            return Optional.of(new TagWarning(
                    tag.spelling(),
                    "looks like a statement, but was registered as a plain name;"
                            + " write a statement with full IRIs in angle brackets: <SUBJECT> <PREDICATE> <OBJECT>"));
        }
        if (tag instanceof Iri iri) {
            for (String prefix : PREFIXES) {
                if (iri.value().startsWith(prefix)) {
                    return Optional.of(new TagWarning(
                            tag.spelling(), "the prefix " + prefix + " was not expanded; write the full IRI"));
                }
            }
        }
        return Optional.empty();
    }

    /** Returns what the ontologies say about one tag. */
    List<TagWarning> ofTerms(Tag tag) {
        return ofConceptLike(tag).map(List::of).orElseGet(() -> closure.warnings(tag, hasDescription));
    }

    /**
     * Returns a warning if a plain or prefixed tag looks like a concept that the instance does not offer. A request that
     * adds tags is judged by its own tags alone.
     */
    private Optional<TagWarning> ofConceptLike(Tag tag) {
        if (request.mode() == RegisterMode.REMOVE
                || tag instanceof Statement
                || (tag instanceof Iri iri && closure.knows(iri))) {
            return Optional.empty();
        }
        Concepts concepts = closure.concepts();
        List<Iri> meant = concepts.candidates(tag.spelling());
        if (meant.isEmpty()
                || meant.stream()
                        .map(term -> concepts.renamedTo(term).orElse(term))
                        .anyMatch(offered()::contains)) {
            return Optional.empty();
        }
        Iri concept = concepts.renamedTo(meant.get(0)).orElse(meant.get(0));
        String name = concepts.nameOf(concept);
        String fix = "register the tag " + concept.value() + " (with --concept " + name + " on the command line)";
        if (concepts.hasConceptTag(concept)) {
            fix = "use the tag " + Concepts.shortName(concept) + ", or " + fix;
        } else if (tag.spelling().equals(Concepts.shortName(concept))) {
            fix += ", or add 'concept-tags: true' to the concept's taxonomy";
        }
        return Optional.of(new TagWarning(
                tag.spelling(),
                "looks like the concept " + name + (meant.size() > 1 ? " and " + (meant.size() - 1) + " more" : "")
                        + ", but does not join it; " + fix));
    }

    /**
     * Returns whether a registration with a description has already had this warning for another tag. Its author wrote one
     * document, and needs no warning for each use of a term.
     */
    boolean isRepeated(TagWarning warning) {
        return hasDescription && !messages.add(DescriptionText.withOriginalNames(warning.message()));
    }

    /** Computed on demand, because few registrations have a tag that looks like a concept. */
    private Set<Iri> offered() {
        if (offered == null) {
            Concepts concepts = closure.concepts();
            offered = concepts.offeredThrough(concepts.advertisedTerms(
                    request.instance().serviceName().value(),
                    request.tags().stream().map(Tag::spelling).toList()));
        }
        return offered;
    }

    private static boolean looksLikeStatement(String name) {
        return name.indexOf(' ') >= 0
                && Arrays.stream(name.split(" ", -1))
                                .filter(term -> term.contains(":"))
                                .count()
                        >= 2;
    }
}
