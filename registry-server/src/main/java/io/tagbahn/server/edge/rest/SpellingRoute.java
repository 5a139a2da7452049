// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.internal.closure.Concepts;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.matching.SpellingResolver;
import io.tagbahn.semantics.internal.matching.SpellingResolver.Purpose;
import io.tagbahn.semantics.internal.matching.Spellings;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.HttpReply;
import io.tagbahn.server.edge.http.Json;
import io.tagbahn.server.service.lookup.RegistrationsService;
import io.tagbahn.server.service.ontology.DescriptionService;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;

/** The form of {@code POST /v1/tags} that converts between full tags and the spellings that people read and type. */
final class SpellingRoute {

    static final String AS = "as";

    private static final int TEXTS_MAX = 1_000;

    /** The most pages of registrations in which a name is sought. */
    private static final int PAGES_MAX = 10;

    private final DescriptionService descriptions;
    private final RegistrationsService registrations;

    SpellingRoute(DescriptionService descriptions, RegistrationsService registrations) {
        this.descriptions = descriptions;
        this.registrations = registrations;
    }

    CompletionStage<HttpReply> convert(HttpCall call) {
        call.requireJson();
        if (call.parameter("provider").isPresent()) {
            throw new InvalidArgument("provider", "applies only to a description; omit it, or omit 'as'");
        }
        List<String> texts = InstanceBody.tags(call.request().body());
        if (texts.size() > TEXTS_MAX || texts.stream().anyMatch(text -> text.length() > Tag.BYTES_MAX)) {
            throw new InvalidArgument(
                    "tags", "must have at most " + TEXTS_MAX + " texts of at most " + Tag.BYTES_MAX + " characters");
        }
        Optional<Purpose> purpose = switch (call.required(AS)) {
            case "tag" -> Optional.of(Purpose.TAG);
            case "query" -> Optional.of(Purpose.QUERY);
            case "label" -> Optional.empty();
            default -> throw new InvalidArgument(AS, "must be one of tag, query, label");
        };
        return descriptions
                .concepts(call.context())
                .thenComposeAsync(
                        concepts -> purpose.isPresent()
                                ? resolve(new SpellingResolver(concepts, purpose.get(), texts), texts, call.context())
                                : CompletableFuture.completedFuture(label(concepts, texts)),
                        ForkJoinPool.commonPool());
    }

    private static HttpReply label(Concepts concepts, List<String> texts) {
        List<String> labels = texts.stream().map(new Spellings(concepts)::label).toList();
        List<String> providers = texts.stream()
                .map(text -> OwnedIri.subjectOf(text).map(OwnedIri::description).orElse(""))
                .toList();
        return reply(texts, json -> {
            JsonViews.texts(json, "labels", labels);
            JsonViews.texts(json, "providers", providers);
        });
    }

    private CompletionStage<HttpReply> resolve(SpellingResolver resolver, List<String> texts, CallContext context) {
        return scan(resolver, Optional.empty(), PAGES_MAX, context).handle((_, error) -> {
            // If the registrations cannot be read, the names of the ontologies still resolve.
            if (error != null && !(Futures.cause(error) instanceof RegistryException)) {
                throw new CompletionException(Futures.cause(error));
            }
            List<String> tags = new ArrayList<>();
            for (String text : texts) {
                try {
                    tags.add(resolver.resolve(text));
                } catch (InvalidArgument e) {
                    throw e.at("tags[" + tags.size() + "]");
                }
            }
            return reply(tags, _ -> {});
        });
    }

    /** Shows the resolver the tags that the caller may read. */
    private CompletionStage<Void> scan(
            SpellingResolver resolver, Optional<String> cursor, int pagesLeft, CallContext context) {
        if (pagesLeft == 0 || !resolver.needsTags()) {
            return CompletableFuture.completedFuture(null);
        }
        return registrations
                .registrations(cursor, OptionalInt.empty(), context)
                .thenComposeAsync(
                        page -> {
                            page.registrations().forEach(each -> {
                                resolver.see(each.instance().serviceName().value());
                                each.tags().forEach(resolver::see);
                            });
                            int left = page.nextCursor().isPresent() ? pagesLeft - 1 : 0;
                            return scan(resolver, page.nextCursor(), left, context);
                        },
                        ForkJoinPool.commonPool());
    }

    private static HttpReply reply(List<String> tags, Json.Part moreFields) {
        return HttpReply.json(json -> {
            json.writeStartObject();
            JsonViews.texts(json, "tags", tags);
            moreFields.write(json);
            JsonViews.texts(json, "warnings", List.of());
            json.writeEndObject();
        });
    }
}
