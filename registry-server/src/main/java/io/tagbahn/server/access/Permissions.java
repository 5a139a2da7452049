// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Scope;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPattern;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.semantics.Closure;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The permission required by each kind of request.
 *
 * <p>A limited token can read only the names and tags that its limits cover, and the plain names that an ontology places
 * under its concepts. To register, the service name must be
 * within the token's name limits, if it has any, and all tags must be within its tag limits, if it has any. A tag that
 * is a plain name must be within the name limits, or within the tag limits if there are no name limits. A token without
 * name limits cannot register an instance without tags, because nothing would distinguish it from the instances of
 * other services.
 */
public final class Permissions {

    private static final int SHOWN_CHARS_MAX = 200;

    /** A denial names neither the id nor the entries of a stored registration, because the caller may not know them. */
    private static final String AN_INSTANCE = "this instance";

    /** Matches the default id {@code serviceName/host:port} of {@link InstanceId#of}, but not a URL. */
    private static final Pattern USUAL_ID = Pattern.compile("(.*[^/])/[^/]+:\\d{1,5}");

    /** Requires any valid token. Covers the information that clients need to discover the nodes. */
    public static final Permission ANY_TOKEN = (caller, closure) -> {
        if (caller.isNobody()) {
            throw caller.denial("has no scopes");
        }
    };

    /** Permits reading data that token limits do not apply to. */
    public static final Permission READ = (caller, closure) -> caller.require(Scope.READ);

    /** Permits reading ontologies. */
    public static final Permission READ_ONTOLOGIES = (caller, closure) -> {
        if (!caller.has(Scope.ONTOLOGY)) {
            caller.require(Scope.READ);
        }
    };

    /** Permits renewing leases. {@link #modify} checks each instance. */
    public static final Permission REGISTER = (caller, closure) -> caller.require(Scope.REGISTER);

    /** Permits deregistering. {@link #modify} checks the specific instance. */
    public static final Permission DEREGISTER = (caller, closure) -> {
        if (!caller.has(Scope.OPERATE)) {
            caller.require(Scope.REGISTER);
        }
    };

    /** Permits overriding a status. {@link #modify} checks the specific instance. */
    public static final Permission OPERATE = (caller, closure) -> caller.require(Scope.OPERATE);

    /** Permits changing ontologies. */
    public static final Permission CHANGE_ONTOLOGIES = (caller, closure) -> caller.require(Scope.ONTOLOGY);

    /** Permits creating, listing and revoking tokens. */
    public static final Permission MANAGE_TOKENS = (caller, closure) -> {
        caller.require(Scope.OPERATE);
        if (!caller.isUnlimited()) {
            throw caller.denial("may not manage tokens: it is limited");
        }
    };

    /** Permits exporting and importing tokens, which may have any scope. */
    public static final Permission ADMINISTER = (caller, closure) -> {
        MANAGE_TOKENS.check(caller, closure);
        for (Scope scope : Scope.values()) {
            caller.require(scope);
        }
    };

    private Permissions() {}

    /**
     * Permits a read that cannot be filtered, and therefore needs an unlimited token.
     *
     * @param what describes the data, for the error message
     */
    public static Permission readAll(String what) {
        return (caller, closure) -> {
            caller.require(Scope.READ);
            if (!caller.isUnlimited()) {
                throw caller.denial("is limited" + describe(caller.limits()) + ", and " + what
                        + " cannot be filtered by these limits");
            }
        };
    }

    /** Permits looking up a service by name. */
    public static Permission readName(String name) {
        return (caller, closure) -> {
            caller.require(Scope.READ);
            if (!caller.isUnlimited()
                    && !TokenReach.coversName(caller.limits(), name)
                    && !isTagWithin(caller.limits(), name, closure)) {
                throw caller.denial(
                        "may not read '" + abbreviate(name) + "': it is limited" + describe(caller.limits()));
            }
        };
    }

    /** Names and tags share one key space, so a lookup of a name that is spelled like an IRI also finds that tag. */
    private static boolean isTagWithin(TokenLimits limits, String name, Supplier<Closure> closure) {
        return limits.isOfTags() && new TokenReach(limits, closure.get()).looksUp(Tag.parse(name));
    }

    /** Permits looking up the given tags by exact match. */
    public static Permission readTags(String field, List<String> tags) {
        return readTags(field, tags, TokenReach::looksUp);
    }

    /** Permits narrowing a result to the instances that have the given tags. */
    public static Permission selectByTags(List<String> tags) {
        return readTags("tag", tags, TokenReach::alwaysShows);
    }

    private static Permission readTags(String field, List<String> tags, BiPredicate<TokenReach, Tag> isAllowed) {
        return (caller, closure) -> {
            caller.require(Scope.READ);
            if (caller.isUnlimited()) {
                return;
            }
            TokenReach reach = new TokenReach(caller.limits(), closure.get());
            for (int i = 0; i < tags.size(); i++) {
                if (!isAllowed.test(reach, Tag.parse(tags.get(i)))) {
                    throw caller.denial("may not read " + field + "[" + i + "] " + abbreviate(tags.get(i))
                            + ": it is limited" + describe(caller.limits()));
                }
            }
        };
    }

    /** Permits a semantic query. */
    public static Permission readPattern(TagPattern pattern) {
        return (caller, closure) -> {
            caller.require(Scope.READ);
            if (!caller.isUnlimited() && !new TokenReach(caller.limits(), closure.get()).covers(pattern)) {
                throw caller.denial("may not query " + abbreviate(pattern.spelling()) + ": it is limited"
                        + describe(caller.limits()));
            }
        };
    }

    /** Permits a query over several terms. Excluded and preferred terms count too, since they reveal an instance's tags. */
    public static Permission readQuery(InstanceQuery query) {
        return (caller, closure) -> {
            caller.require(Scope.READ);
            if (caller.isUnlimited()) {
                return;
            }
            TokenReach reach = new TokenReach(caller.limits(), closure.get());
            Stream.of(query.all(), query.any(), query.not(), query.prefer())
                    .flatMap(List::stream)
                    .filter(term -> !reach.readsTerm(term))
                    .findFirst()
                    .or(() -> query.where()
                            .tag()
                            .filter(tag -> !reach.looksUp(tag))
                            .map(Tag::spelling))
                    .ifPresent(term -> {
                        throw caller.denial(
                                "may not query " + abbreviate(term) + ": it is limited" + describe(caller.limits()));
                    });
        };
    }

    /** Permits registering an instance with its complete list of tags. */
    public static Permission register(Instance instance, List<Tag> tags) {
        return register(instance, tags, true);
    }

    /** Permits adding tags to an instance or removing them. {@link #modify} checks the stored registration. */
    public static Permission amend(Instance instance, List<Tag> tags) {
        return register(instance, tags, false);
    }

    private static Permission register(Instance instance, List<Tag> tags, boolean areAll) {
        return (caller, closure) -> {
            registerId(instance.id()).check(caller, closure);
            if (!caller.isUnlimited()) {
                outside(caller, instance, tags, areAll, closure).ifPresent(what -> {
                    throw caller.denial("may not register " + what + ": it is limited" + describe(caller.limits()));
                });
            }
        };
    }

    /**
     * Permits registering under an instance's id and service name, whatever its tags. A denial names neither, because the
     * APIs of other registries take them from a stored registration that the caller may not see.
     */
    public static Permission registerAs(Instance instance) {
        return registerId(instance.id()).and((caller, closure) -> {
            if (isForeign(caller, instance.serviceName().value())) {
                throw caller.denial(
                        "may not register a service of this name: it is limited" + describe(caller.limits()));
            }
        });
    }

    private static Permission registerId(InstanceId id) {
        return (caller, closure) -> {
            caller.require(Scope.REGISTER);
            if (isForeign(caller, id)) {
                throw caller.denial(
                        "may not register an id that has the form of another service's default id, name/host:port:"
                                + " it is limited" + describe(caller.limits()));
            }
        };
    }

    /** Permits modifying or removing a stored registration. */
    public static Permission modify(Instance stored, List<String> entries) {
        return (caller, closure) -> {
            if (!mayModify(caller, stored, entries, closure)) {
                throw modifyDenial(caller, AN_INSTANCE);
            }
        };
    }

    /** Returns whether a stored registration is within the caller's limits for writes. */
    public static boolean mayModify(
            Principal caller, Instance stored, List<String> entries, Supplier<Closure> closure) {
        return caller.isUnlimited()
                || outside(caller, stored, entries.stream().map(Tag::parse).toList(), true, closure)
                        .isEmpty();
    }

    /** Permits a change to an id that is not registered. A denial looks like that of {@link #modify}. */
    public static Permission modifyUnregistered(InstanceId id) {
        return (caller, closure) -> {
            if (isForeign(caller, id)) {
                throw modifyDenial(caller, AN_INSTANCE);
            }
        };
    }

    /** Permits a change to an unknown instance of a service. A denial looks like that of {@link #modify}. */
    public static Permission modifyService(String service) {
        return (caller, closure) -> {
            if (isForeign(caller, service)) {
                throw modifyDenial(caller, AN_INSTANCE);
            }
        };
    }

    /** Returns the denial for one lease of a batch. It names the id, which the caller has sent. */
    public static Unauthorized renewalDenial(Principal caller, InstanceId id) {
        return modifyDenial(caller, "instance " + id);
    }

    private static Unauthorized modifyDenial(Principal caller, String what) {
        return caller.denial("may not modify " + what + ": it is limited" + describe(caller.limits()));
    }

    /** Requires that a registration is still within the caller's limits after the given tags are removed. */
    public static Permission removeTags(Instance stored, List<String> entries, List<Tag> removed) {
        Set<Tag> gone = new HashSet<>(removed);
        return register(
                stored,
                entries.stream()
                        .map(Tag::parse)
                        .filter(tag -> !gone.contains(tag))
                        .toList());
    }

    /** Describes, for an error message, the first name or tag of a registration that is outside the caller's limits. */
    private static Optional<String> outside(
            Principal caller, Instance instance, List<Tag> tags, boolean areAll, Supplier<Closure> closure) {
        TokenLimits limits = caller.limits();
        String name = instance.serviceName().value();
        if (limits.isOfNames() && !TokenReach.coversName(limits, name)) {
            return Optional.of("'" + abbreviate(name) + "'");
        }
        TokenReach reach = new TokenReach(limits, closure.get());
        Tag asTag = Tag.parse(name);
        if (!(asTag instanceof ServiceName) && limits.isOfTags() && !reach.covers(asTag)) {
            return Optional.of("'" + abbreviate(name) + "', which is also a tag");
        }
        for (Tag tag : tags) {
            boolean isWithin = limits.isOfTags() ? reach.covers(tag) : !TokenReach.isNameLike(tag) || reach.reads(tag);
            if (!isWithin && !tag.equals(instance.serviceName())) {
                return Optional.of(abbreviate(tag.spelling()));
            }
        }
        boolean isAnchored =
                limits.isOfNames() || reach.covers(asTag) || tags.stream().anyMatch(reach::covers);
        return isAnchored || !areAll ? Optional.empty() : Optional.of("'" + abbreviate(name) + "' without a tag");
    }

    /**
     * Returns whether an id is the default id of an instance of a service outside the caller's limits. Status overrides
     * and generations outlive an instance, so a caller that claimed such an id could lock the real service out.
     */
    private static boolean isForeign(Principal caller, InstanceId id) {
        Matcher usual = USUAL_ID.matcher(id.value());
        return caller.limits().isOfNames() && usual.matches() && isForeign(caller, usual.group(1));
    }

    private static boolean isForeign(Principal caller, String service) {
        return caller.limits().isOfNames() && !TokenReach.coversName(caller.limits(), service);
    }

    /** Returns whether a caller may see an entry (a tag or a service name) in a listing of entries. */
    public static boolean mayRead(Principal caller, String entry, Supplier<Closure> closure) {
        return caller.isUnlimited() || new TokenReach(caller.limits(), closure.get()).looksUp(Tag.parse(entry));
    }

    /** Returns a test of whether a limited caller may see that an instance of a given service has the entry. */
    public static Predicate<String> mayReadOn(Principal caller, String entry, Closure closure) {
        TokenReach reach = new TokenReach(caller.limits(), closure);
        if (reach.alwaysShows(Tag.parse(entry))) {
            return service -> true;
        }
        return service -> entry.equals(service) && reach.showsService(service);
    }

    /** Returns true if the caller may see every instance under a concept. A tag prefix does not cover narrower tags. */
    public static boolean mayCount(Principal caller, Iri concept, Closure closure) {
        return caller.isUnlimited()
                || caller.limits().concepts().stream().anyMatch(limit -> closure.isUnder(concept, limit));
    }

    /** Describes the limits as a phrase that follows the word "limited" in a message. */
    public static String describe(TokenLimits limits) {
        StringBuilder text = new StringBuilder();
        add(text, " to names", limits.names());
        add(text, " to names starting with", limits.namePrefixes());
        add(text, " to tags starting with", limits.tagPrefixes());
        add(text, " to concepts", limits.concepts());
        return text.toString();
    }

    private static void add(StringBuilder text, String kind, List<?> limits) {
        if (!limits.isEmpty()) {
            text.append(text.length() == 0 ? "" : ",").append(kind).append(' ').append(abbreviate(limits.toString()));
        }
    }

    private static String abbreviate(String text) {
        return text.length() <= SHOWN_CHARS_MAX ? text : text.substring(0, SHOWN_CHARS_MAX) + "...";
    }
}
