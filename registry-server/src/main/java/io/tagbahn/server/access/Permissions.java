// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Scope;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPattern;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.semantics.Closure;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What each kind of call asks of its caller.
 *
 * <p>Reading: a limited token reads what its limits name, nothing else. Registering: the service name has to be within the
 * limits of names where there are any, all tags within the limits of tags where there are any; a tag that is a plain name
 * has to be within those of names, or where there are none, of tags. Where names are not limited, a registration
 * without any tag is outside: nothing would tell it from those of other services.
 */
public final class Permissions {

    private static final int SHOWN_CHARS_MAX = 200;

    /** {@code serviceName/host:port}, as {@link InstanceId#of} makes it; a URL is none. */
    private static final Pattern USUAL_ID = Pattern.compile("(.*[^/])/[^/]+:\\d{1,5}");

    /** Of any token that holds: what clients need to find their way about the nodes. */
    public static final Permission ANY_TOKEN = (caller, closure) -> {
        if (caller.isNobody()) {
            throw caller.refusal("has no scopes");
        }
    };

    /** To read what no limit is about. */
    public static final Permission READ = (caller, closure) -> caller.need(Scope.READ);

    /** To read ontologies. */
    public static final Permission READ_ONTOLOGIES = (caller, closure) -> {
        if (!caller.has(Scope.ONTOLOGY)) {
            caller.need(Scope.READ);
        }
    };

    /** To renew leases. */
    public static final Permission REGISTER = (caller, closure) -> caller.need(Scope.REGISTER);

    /** To deregister; what, is looked at by {@link #touch}. */
    public static final Permission DEREGISTER = (caller, closure) -> {
        if (!caller.has(Scope.OPERATE)) {
            caller.need(Scope.REGISTER);
        }
    };

    /** To set a status; of what, is looked at by {@link #touch}. */
    public static final Permission OPERATE = (caller, closure) -> caller.need(Scope.OPERATE);

    /** To change ontologies. */
    public static final Permission CHANGE_ONTOLOGIES = (caller, closure) -> caller.need(Scope.ONTOLOGY);

    /** To make, list and revoke tokens. */
    public static final Permission MANAGE_TOKENS = (caller, closure) -> {
        caller.need(Scope.OPERATE);
        if (!caller.isUnlimited()) {
            throw caller.refusal("may not manage tokens: it is limited");
        }
    };

    private Permissions() {}

    /** @param what is read without regard to limits, for people */
    public static Permission readAll(String what) {
        return (caller, closure) -> {
            caller.need(Scope.READ);
            if (!caller.isUnlimited()) {
                throw caller.refusal(
                        "is limited" + of(caller.limits()) + ", and " + what + " can't be cut down to that");
            }
        };
    }

    /** To look a service up by its name. */
    public static Permission readName(String name) {
        return (caller, closure) -> {
            caller.need(Scope.READ);
            if (!caller.isUnlimited()
                    && !TokenReach.holdsName(caller.limits(), name)
                    && !isTagWithin(caller.limits(), name, closure)) {
                throw caller.refusal("may not read '" + shown(name) + "': it is limited" + of(caller.limits()));
            }
        };
    }

    /** Names and tags are entries alike: what is written like an IRI is found under the name of that spelling too. */
    private static boolean isTagWithin(TokenLimits limits, String name, Supplier<Closure> closure) {
        return limits.isOfTags() && new TokenReach(limits, closure.get()).holds(Tag.parse(name));
    }

    /** To look tags up, as they are given. */
    public static Permission readTags(String field, List<String> tags) {
        return (caller, closure) -> {
            caller.need(Scope.READ);
            if (caller.isUnlimited()) {
                return;
            }
            TokenReach reach = new TokenReach(caller.limits(), closure.get());
            for (int i = 0; i < tags.size(); i++) {
                if (!reach.reads(Tag.parse(tags.get(i)))) {
                    throw caller.refusal("may not read " + field + "[" + i + "] " + shown(tags.get(i))
                            + ": it is limited" + of(caller.limits()));
                }
            }
        };
    }

    /** To ask by meaning. */
    public static Permission readPattern(TagPattern pattern) {
        return (caller, closure) -> {
            caller.need(Scope.READ);
            if (!caller.isUnlimited() && !new TokenReach(caller.limits(), closure.get()).holds(pattern)) {
                throw caller.refusal(
                        "may not ask for " + shown(pattern.spelling()) + ": it is limited" + of(caller.limits()));
            }
        };
    }

    /** To register an instance with all of its tags. */
    public static Permission register(Instance instance, List<Tag> tags) {
        return register(instance, tags, true);
    }

    /** To add tags to an instance, or to remove them; whose it is, is looked at by {@link #touch}. */
    public static Permission amend(Instance instance, List<Tag> tags) {
        return register(instance, tags, false);
    }

    private static Permission register(Instance instance, List<Tag> tags, boolean areAll) {
        return (caller, closure) -> {
            caller.need(Scope.REGISTER);
            if (isForeign(caller, instance.id())) {
                throw caller.refusal("may not register the id '" + instance.id()
                        + "', which has the form of another service's: it is limited" + of(caller.limits()));
            }
            if (!caller.isUnlimited()) {
                outside(caller, instance, tags, areAll, closure).ifPresent(what -> {
                    throw caller.refusal("may not register " + what + ": it is limited" + of(caller.limits()));
                });
            }
        };
    }

    /** To change or take out what is registered. */
    public static Permission touch(Instance stored, List<String> entries) {
        return (caller, closure) -> {
            // What it is registered under is not for this caller to read.
            if (outside(caller, stored, entries.stream().map(Tag::parse).toList(), true, closure)
                    .isPresent()) {
                throw caller.refusal("may not touch instance " + stored.id() + ": it is limited" + of(caller.limits()));
            }
        };
    }

    /** To leave a registration with what remains of its entries where tags are removed. */
    public static Permission leave(Instance stored, List<String> entries, List<Tag> removed) {
        Set<Tag> gone = new HashSet<>(removed);
        return register(
                stored,
                entries.stream()
                        .map(Tag::parse)
                        .filter(tag -> !gone.contains(tag))
                        .toList());
    }

    /** The first name or tag of a registration that is outside a caller's limits, for people. */
    private static Optional<String> outside(
            Principal caller, Instance instance, List<Tag> tags, boolean areAll, Supplier<Closure> closure) {
        TokenLimits limits = caller.limits();
        String name = instance.serviceName().value();
        if (limits.isOfNames() && !TokenReach.holdsName(limits, name)) {
            return Optional.of("'" + shown(name) + "'");
        }
        TokenReach reach = new TokenReach(limits, closure.get());
        Tag asTag = Tag.parse(name);
        if (!(asTag instanceof ServiceName) && limits.isOfTags() && !reach.holds(asTag)) {
            return Optional.of("'" + shown(name) + "', which is a tag as well");
        }
        for (Tag tag : tags) {
            boolean isWithin = limits.isOfTags() ? reach.holds(tag) : !TokenReach.isLikeAName(tag) || reach.reads(tag);
            if (!isWithin && !tag.equals(instance.serviceName())) {
                return Optional.of(shown(tag.spelling()));
            }
        }
        boolean isAnchored =
                limits.isOfNames() || reach.holds(asTag) || tags.stream().anyMatch(reach::holds);
        return isAnchored || !areAll ? Optional.empty() : Optional.of("'" + shown(name) + "' without a tag");
    }

    /**
     * Whether an id is one that instances of a service outside a caller's limits get by themselves. Statuses and generations
     * outlive an instance: whoever took such an id could keep its service out.
     */
    public static boolean isForeign(Principal caller, InstanceId id) {
        Matcher usual = USUAL_ID.matcher(id.value());
        return caller.limits().isOfNames() && usual.matches() && !TokenReach.holdsName(caller.limits(), usual.group(1));
    }

    /** Whether a caller may see an entry, under one of its tags or names, in a listing. */
    public static boolean mayRead(Principal caller, String entry, Supplier<Closure> closure) {
        return caller.isUnlimited() || new TokenReach(caller.limits(), closure.get()).reads(Tag.parse(entry));
    }

    /** What follows the word "limited", for people. */
    public static String of(TokenLimits limits) {
        StringBuilder text = new StringBuilder();
        add(text, " to names", limits.names());
        add(text, " to names that begin with", limits.namePrefixes());
        add(text, " to tags that begin with", limits.tagPrefixes());
        add(text, " to concepts", limits.concepts());
        return text.toString();
    }

    private static void add(StringBuilder text, String kind, List<?> limits) {
        if (!limits.isEmpty()) {
            text.append(text.length() == 0 ? "" : ",").append(kind).append(' ').append(shown(limits.toString()));
        }
    }

    private static String shown(String text) {
        return text.length() <= SHOWN_CHARS_MAX ? text : text.substring(0, SHOWN_CHARS_MAX) + "...";
    }
}
