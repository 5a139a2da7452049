// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.PartialHeartbeat;
import io.tagbahn.model.Scope;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPattern;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.description.DescriptionText;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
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
 * other services. The plain tags that the limits list are allowed in addition.
 *
 * <p>A registration is judged by the ontologies of now, or by those of the time that its generation states, so that a
 * change to them ends no lease. A caller can claim any generation since its token was created: only revoking a token
 * takes away what it once had.
 *
 * <p>Ontologies, tokens, namespaces and members belong to the whole cluster. The permissions for them do not depend on
 * the namespace of the request.
 */
public final class Permissions {

    /** Stands for the generation of a registration that is newer than every change to the ontologies. */
    public static final long NEW_REGISTRATION = Long.MAX_VALUE;

    private static final int SHOWN_CHARS_MAX = 200;

    /** A denial names neither the id nor the entries of a stored registration, because the caller may not know them. */
    private static final String AN_INSTANCE = "this instance";

    /** Matches the default id {@code serviceName/host:port} of {@link InstanceId#of}, but not a URL. */
    private static final Pattern USUAL_ID = Pattern.compile("(.*[^/])/[^/]+:\\d{1,5}");

    private static final String MAY_NOT_MODIFY = "may not modify " + AN_INSTANCE;

    private static final List<Scope> READING = List.of(Scope.READ);
    static final List<Scope> REGISTERING = List.of(Scope.REGISTER);
    private static final List<Scope> WRITING = List.of(Scope.REGISTER, Scope.OPERATE);

    /** Requires any valid token. Covers the information that clients need to discover the nodes. */
    public static final Permission ANY_TOKEN = clusterWide(caller -> !caller.isNobody(), "has no scopes");

    /** Requires any rule for the request's namespace. Without one, no response may depend on what the namespace holds. */
    public static final Permission ANY_RULE = (caller, closure) -> {
        caller.checkHasRule();
        return caller;
    };

    /** Permits a read that is filtered by the token's limits, or to which they do not apply. */
    public static final Permission READ = scoped(READING);

    /** Permits following the catalog of entries. */
    public static final Permission READ_CATALOG = readAll("the catalog");

    /** Permits reading or using a copy of a namespace's registrations that callers share. */
    public static final Permission READ_COPY = readAll("a copy of the registry");

    /** Permits listing the persistent registrations for which {@link #mayExport} is true. */
    public static final Permission EXPORT = (caller, closure) ->
            (exportsOnlyItsOwn(caller) ? READ : readAll("the list of persistent registrations")).check(caller, closure);

    /** Permits reading metrics and counts, which describe the whole node. */
    public static final Permission READ_METRICS = clusterWide(
            caller -> caller.in(Namespace.DEFAULT).has(Scope.READ),
            "may not read metrics: that needs the read scope in namespace 'default'");

    /** Permits reading ontologies. */
    public static final Permission READ_ONTOLOGIES = clusterWide(
            caller -> caller.hasAnywhere(Scope.READ) || caller.hasAnywhere(Scope.ONTOLOGY),
            "may not read ontologies: that needs the read or the ontology scope");

    /** Permits resolving a concept's name to its IRI, which a registration needs. */
    public static final Permission RESOLVE_CONCEPTS = scoped(List.of(Scope.READ, Scope.REGISTER));

    /** Permits renewing leases. {@link #modify} checks each instance. */
    public static final Permission REGISTER = scoped(REGISTERING);

    /** Permits deregistering. {@link #modify} checks the specific instance. */
    public static final Permission DEREGISTER = scoped(WRITING);

    /** Permits overriding a status. {@link #modify} checks the specific instance. */
    public static final Permission OPERATE = scoped(List.of(Scope.OPERATE));

    /** Permits listing the overrides of the instances that the token may read or operate. */
    public static final Permission LIST_OVERRIDES = scoped(List.of(Scope.READ, Scope.OPERATE));

    /** Permits changing ontologies. */
    public static final Permission CHANGE_ONTOLOGIES =
            clusterWide(Permissions::mayChangeOntologies, "may not change ontologies: that needs the ontology scope");

    /** Permits a dry run of a change to the ontologies. It is expensive, so the rule for anonymous callers does not count. */
    public static final Permission REVIEW_ONTOLOGIES = clusterWide(
            caller -> mayChangeOntologies(caller)
                    || caller.rules().stream()
                            .anyMatch(rule -> rule.scopes().contains(Scope.READ)
                                    && rule.limits().isNone()),
            "may not try a change to the ontologies: that needs the ontology scope, or the read scope without limits");

    /** Permits creating, listing and revoking tokens. {@link Grants} checks each token. */
    public static final Permission MANAGE_TOKENS = clusterWide(
            Grants::managesTokens,
            "may not manage tokens: that needs the operate scope, not limited to any names, tags or namespaces");

    /** Permits creating, changing and deleting namespaces. */
    public static final Permission MANAGE_NAMESPACES = clusterWide(
            caller -> Grants.hasEverywhere(caller, Scope.OPERATE),
            "may not manage namespaces: that needs the rule 'operate namespace=*'");

    /** Permits exporting and importing tokens, which may have any scope in any namespace. */
    public static final Permission ADMINISTER = clusterWide(
            caller -> Token.ALL_SCOPES.stream().allMatch(scope -> Grants.hasEverywhere(caller, scope)),
            "may not save or restore snapshots: that needs every scope in all namespaces, without limits");

    private Permissions() {}

    public static boolean mayChangeOntologies(Principal caller) {
        return caller.hasAnywhere(Scope.ONTOLOGY);
    }

    private static Permission clusterWide(Predicate<Principal> isAllowed, String denial) {
        return (caller, closure) -> {
            if (!isAllowed.test(caller)) {
                throw caller.denial(denial);
            }
            return caller;
        };
    }

    private static Permission scoped(List<Scope> scopes) {
        return (caller, closure) -> caller.narrow(scopes, limits -> Optional.empty());
    }

    /**
     * Requires a rule with one of the scopes that either has no limits or raises no objection.
     *
     * @param objection says, for a message, what the limits do not allow
     */
    static Permission limited(
            List<Scope> scopes, BiFunction<TokenLimits, Supplier<TermClosure>, Optional<String>> objection) {
        return (caller, closure) -> caller.narrow(scopes, limits -> objection.apply(limits, closure));
    }

    private static Optional<String> objectIf(boolean isRefused, String objection) {
        return isRefused ? Optional.of(objection) : Optional.empty();
    }

    /**
     * Permits a read that cannot be filtered, and therefore needs a rule without limits.
     *
     * @param what describes the data, for the error message
     */
    public static Permission readAll(String what) {
        return limited(
                READING, (limits, closure) -> Optional.of("may not read " + what + ", which cannot be filtered"));
    }

    /** Permits looking up a service by name. */
    public static Permission readName(String name) {
        return limited(
                READING,
                (limits, closure) -> TokenReach.coversName(limits, name) || isTagWithin(limits, name, closure)
                        ? Optional.empty()
                        : Optional.of("may not read '" + abbreviate(name) + "'"));
    }

    /** Names and tags share one key space, so a lookup of a name also finds the tag with the same spelling. */
    private static boolean isTagWithin(TokenLimits limits, String name, Supplier<TermClosure> closure) {
        return limits.tags().contains(name)
                || (limits.isOfTags() && new TokenReach(limits, closure.get()).mayLookUp(Tag.parse(name)));
    }

    /** Permits looking up the given tags by exact match. */
    public static Permission readTags(List<String> tags) {
        return readTags(tags, TokenReach::mayLookUp);
    }

    /** Permits narrowing a result to the instances that have the given tags. */
    public static Permission selectByTags(List<String> tags) {
        return readTags(tags, TokenReach::showsTag);
    }

    private static Permission readTags(List<String> tags, BiPredicate<TokenReach, Tag> isAllowed) {
        return limited(READING, (limits, closure) -> {
            TokenReach reach = new TokenReach(limits, closure.get());
            return tags.stream()
                    .filter(tag -> !isAllowed.test(reach, Tag.parse(tag)))
                    .map(tag -> "may not read '" + abbreviate(tag) + "'")
                    .findFirst();
        });
    }

    /** Permits a semantic query. */
    public static Permission readPattern(TagPattern pattern) {
        return limited(
                READING,
                (limits, closure) -> new TokenReach(limits, closure.get()).mayQuery(pattern)
                        ? Optional.empty()
                        : Optional.of("may not query " + abbreviate(pattern.spelling())));
    }

    /** Permits a query over several terms. Excluded and preferred terms count too, since they reveal an instance's tags. */
    public static Permission readQuery(InstanceQuery query) {
        return limited(READING, (limits, closure) -> {
            TokenReach reach = new TokenReach(limits, closure.get());
            return Stream.of(query.all(), query.any(), query.not(), query.prefer())
                    .flatMap(List::stream)
                    .filter(term -> !reach.mayQuery(term))
                    .findFirst()
                    .or(() -> query.where()
                            .tag()
                            .filter(tag -> !reach.mayLookUp(tag))
                            .map(Tag::spelling))
                    .map(term -> "may not query " + abbreviate(term));
        });
    }

    /** Permits registering an instance with its complete list of tags. */
    public static Permission register(Instance instance, List<Tag> tags, long generation) {
        return register(instance, tags, generation, true);
    }

    /** Returns whether one of a token's limits allows a new registration of a service with these tags, under a suitable id. */
    public static boolean mayRegister(
            List<TokenLimits> alternatives, Instance instance, List<Tag> tags, Supplier<TermClosure> closure) {
        return alternatives.stream()
                .anyMatch(limits -> limits.isNone()
                        || outside(limits, instance, tags, NEW_REGISTRATION, true, closure)
                                .isEmpty());
    }

    /** Permits adding tags to an instance or removing them. {@link #modify} checks the stored registration. */
    public static Permission amend(Instance instance, List<Tag> tags, long generation) {
        return register(instance, tags, generation, false);
    }

    private static Permission register(Instance instance, List<Tag> tags, long generation, boolean areAll) {
        return (caller, closure) -> {
            long since = Math.max(generation, caller.createdMillis());
            Permission permission = limited(
                    REGISTERING,
                    (limits, current) -> foreignId(limits, instance.id())
                            .or(() -> outside(limits, instance, tags, since, areAll, current)
                                    .map(what -> "may not register " + what)));
            try {
                return permission.check(caller, closure);
            } catch (Unauthorized e) {
                throw new Unauthorized(e.reason(), e.getMessage() + tagAdvice(caller, instance, tags, closure.get()));
            }
        };
    }

    /** Names, for a denial, the fewest limits that one of the caller's rules lacks for the tags. */
    private static String tagAdvice(Principal caller, Instance instance, List<Tag> tags, TermClosure closure) {
        return caller.limits(Scope.REGISTER).stream()
                .filter(limits -> !limits.isNone()
                        && !isForeign(limits, instance.serviceName().value()))
                .map(limits -> tags.stream()
                        .filter(tag -> !allowsTag(limits, new TokenReach(limits, closure), instance, tag))
                        .flatMap(new TokenReach(limits, closure)::limitsAllowing)
                        .distinct()
                        .toList())
                .min(Comparator.comparingInt(List::size))
                .filter(missing -> !missing.isEmpty())
                .map(missing -> "; the rule would need '" + abbreviate(String.join(" ", missing)) + "'")
                .orElse("");
    }

    /**
     * Permits registering under an instance's id and service name, whatever its tags. A denial names neither, because the
     * APIs of other registries take them from a stored registration that the caller may not see.
     */
    public static Permission registerAs(Instance instance) {
        return limited(
                REGISTERING,
                (limits, closure) -> foreignId(limits, instance.id())
                        .or(() -> objectIf(
                                isForeign(limits, instance.serviceName().value()),
                                "may not register a service of this name")));
    }

    private static Optional<String> foreignId(TokenLimits limits, InstanceId id) {
        return objectIf(
                isForeign(limits, id),
                "may not register this service, or an id that has the form of another service's default id, name/host:port");
    }

    /** Permits modifying or removing a stored registration. */
    public static Permission modify(Instance stored, List<String> entries, long generation) {
        return limited(
                WRITING,
                (limits, closure) -> objectIf(!isWithin(limits, stored, entries, generation, closure), MAY_NOT_MODIFY));
    }

    /** Permits renewing the lease of a registration that ever was within the limits, whatever its client's clock says. */
    public static Permission renew(Instance stored, List<String> entries) {
        return modify(stored, entries, 0);
    }

    /** Returns whether a stored registration is within the limits of a rule that lets the caller write. */
    public static boolean mayModify(
            Principal caller, Instance stored, List<String> entries, long generation, Supplier<TermClosure> closure) {
        // A caller that cannot write at all is denied when it tries, so its choice follows what it may read.
        List<Scope> scopes = WRITING.stream().anyMatch(caller::has) ? WRITING : READING;
        return scopes.stream()
                .flatMap(scope -> caller.limits(scope).stream())
                .anyMatch(limits -> isWithin(limits, stored, entries, generation, closure));
    }

    /**
     * Returns whether the list of persistent registrations includes this one. A token whose rules let it register only some
     * services gets only those, so that it can apply what it has exported and prunes nothing of others.
     */
    public static boolean mayExport(
            Principal caller, Instance stored, List<String> entries, Supplier<TermClosure> closure) {
        return !exportsOnlyItsOwn(caller)
                || Stream.of(Scope.REGISTER, Scope.READ)
                        .allMatch(scope -> caller.limits(scope).stream()
                                .anyMatch(limits -> isWithin(limits, stored, entries, NEW_REGISTRATION, closure)));
    }

    /** Returns whether the caller may override a stored registration. */
    public static boolean mayOperate(
            Principal caller, Instance stored, List<String> entries, long generation, Supplier<TermClosure> closure) {
        return caller.limits(Scope.OPERATE).stream()
                .anyMatch(limits -> isWithin(limits, stored, entries, generation, closure));
    }

    /** Returns whether a rule with the scope is limited to names, and the service is among them. */
    public static boolean namesService(Principal caller, Scope scope, String service) {
        return caller.limits(scope).stream()
                .anyMatch(limits -> limits.isOfNames() && TokenReach.coversName(limits, service));
    }

    /** Returns the service of an id that has the default form, {@code name/host:port}. */
    public static Optional<String> serviceOfDefaultId(InstanceId id) {
        return Optional.of(USUAL_ID.matcher(id.value()))
                .filter(Matcher::matches)
                .map(usual -> usual.group(1));
    }

    private static boolean exportsOnlyItsOwn(Principal caller) {
        return caller.hasRules() && caller.has(Scope.REGISTER) && !caller.isUnlimited(Scope.REGISTER);
    }

    private static boolean isWithin(
            TokenLimits limits, Instance stored, List<String> entries, long generation, Supplier<TermClosure> closure) {
        return limits.isNone()
                || outside(limits, stored, entries.stream().map(Tag::parse).toList(), generation, true, closure)
                        .isEmpty();
    }

    /** Permits a change to an id that is not registered. A denial looks like that of {@link #modify}. */
    public static Permission modifyUnregistered(InstanceId id) {
        return limited(WRITING, (limits, closure) -> objectIf(isForeign(limits, id), MAY_NOT_MODIFY));
    }

    /** Permits a change to an unknown instance of a service. A denial looks like that of {@link #modify}. */
    public static Permission modifyService(String service) {
        return limited(WRITING, (limits, closure) -> objectIf(isForeign(limits, service), MAY_NOT_MODIFY));
    }

    /** Returns the denial of a batch of leases. It names the first denied id, which the caller has sent. */
    public static Unauthorized renewalDenial(Principal caller, PartialHeartbeat leases, int sent) {
        int renewed = leases.renewed().size();
        Unauthorized denial = caller.limitDenial(
                REGISTERING, "may not modify instance " + leases.denied().get(0).instanceId());
        return new Unauthorized(
                denial.getMessage() + "; " + renewed + " of the " + sent + " leases " + (renewed == 1 ? "was" : "were")
                        + " renewed",
                leases);
    }

    /** Requires that a registration is still within the caller's limits after the given tags are removed. */
    public static Permission removeTags(Instance stored, List<String> entries, List<Tag> removed, long generation) {
        Set<Tag> gone = new HashSet<>(removed);
        return register(
                stored,
                entries.stream()
                        .map(Tag::parse)
                        .filter(tag -> !gone.contains(tag))
                        .toList(),
                generation);
    }

    /** Describes, for an error message, the first name or tag of a registration that is outside the caller's limits. */
    private static Optional<String> outside(
            TokenLimits limits,
            Instance instance,
            List<Tag> tags,
            long generation,
            boolean areAll,
            Supplier<TermClosure> closure) {
        String name = instance.serviceName().value();
        if (isForeign(limits, name)) {
            return Optional.of("'" + abbreviate(name) + "'");
        }
        TokenReach reach = new TokenReach(limits, closure.get(), generation);
        Tag asTag = Tag.parse(name);
        if (!(asTag instanceof ServiceName) && limits.isOfTags() && !reach.covers(asTag)) {
            return Optional.of("'" + abbreviate(name) + "', which is also a tag");
        }
        for (Tag tag : tags) {
            if (!allowsTag(limits, reach, instance, tag)) {
                return Optional.of(abbreviate(tag.spelling()));
            }
        }
        boolean isAnchored = limits.isOfNames()
                || reach.covers(asTag)
                || tags.stream().anyMatch(tag -> reach.covers(tag) || reach.isListedTag(tag));
        return isAnchored || !areAll ? Optional.empty() : Optional.of("'" + abbreviate(name) + "' without a tag");
    }

    private static boolean allowsTag(TokenLimits limits, TokenReach reach, Instance instance, Tag tag) {
        boolean isWithin = (limits.isOfTags() || !limits.isOfNames())
                ? reach.covers(tag)
                : !TokenReach.isNameLike(tag) || TokenReach.coversName(limits, tag.spelling());
        return isWithin || reach.isListedTag(tag) || tag.equals(instance.serviceName());
    }

    /**
     * Returns whether an id is the default id of an instance of a service outside the caller's limits. Status overrides
     * and generations outlive an instance, so a caller that claimed such an id could lock the real service out.
     */
    private static boolean isForeign(TokenLimits limits, InstanceId id) {
        return serviceOfDefaultId(id)
                .filter(service -> isForeign(limits, service))
                .isPresent();
    }

    private static boolean isForeign(TokenLimits limits, String service) {
        return limits.isOfNames()
                ? !TokenReach.coversName(limits, service)
                : limits.tags().contains(service);
    }

    /** Returns whether a caller may see an entry (a tag or a service name) in a listing of entries. */
    public static boolean mayRead(Principal caller, String entry, Supplier<TermClosure> closure) {
        return caller.isUnlimited(Scope.READ)
                || caller.limits(Scope.READ).stream()
                        .anyMatch(limits -> new TokenReach(limits, closure.get()).mayLookUp(Tag.parse(entry)));
    }

    /** Returns a test of whether a caller may see that an instance of a given service has the entry. */
    public static Predicate<String> mayReadOn(Principal caller, String entry, TermClosure closure) {
        if (caller.isUnlimited(Scope.READ)) {
            return service -> true;
        }
        Tag tag = Tag.parse(entry);
        List<TokenReach> reaches = caller.limits(Scope.READ).stream()
                .map(limits -> new TokenReach(limits, closure))
                .toList();
        boolean asTag = reaches.stream().anyMatch(reach -> reach.showsTag(tag));
        return service ->
                entry.equals(service) ? reaches.stream().anyMatch(reach -> reach.showsService(service)) : asTag;
    }

    /** Returns true if the caller may see every instance under a concept. A tag prefix does not cover narrower tags. */
    public static boolean mayCount(Principal caller, Iri concept, TermClosure closure) {
        return caller.isUnlimited(Scope.READ)
                || caller.limits(Scope.READ).stream()
                        .flatMap(limits -> limits.concepts().stream())
                        .anyMatch(limit -> closure.isUnder(concept, limit));
    }

    /** Describes the limits as a phrase that follows the word "limited" in a message. */
    public static String describe(TokenLimits limits) {
        StringBuilder text = new StringBuilder();
        add(text, " to names", limits.names());
        add(text, " to names starting with", limits.namePrefixes());
        add(text, " to tags", limits.tags());
        add(text, " to tags starting with", limits.tagPrefixes());
        add(text, " to concepts", limits.concepts());
        add(text, " to concepts named", limits.conceptNames());
        return text.toString();
    }

    private static void add(StringBuilder text, String kind, List<?> limits) {
        if (!limits.isEmpty()) {
            text.append(text.length() == 0 ? "" : ",").append(kind).append(' ').append(abbreviate(limits.toString()));
        }
    }

    static String abbreviate(Object value) {
        String text = DescriptionText.withOriginalNames(value.toString());
        return text.length() <= SHOWN_CHARS_MAX ? text : text.substring(0, SHOWN_CHARS_MAX) + "...";
    }
}
