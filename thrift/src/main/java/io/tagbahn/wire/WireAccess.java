// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.wire;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NewToken;
import io.tagbahn.model.Scope;
import io.tagbahn.model.TokenInfo;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.model.TokenRequest;
import io.tagbahn.model.TokenRule;
import io.tagbahn.model.TokenUsage;
import io.tagbahn.thrift.TokenQuery;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Maps tokens to and from their Thrift types. */
public final class WireAccess {

    private WireAccess() {}

    /** @throws InvalidArgument if a field is invalid */
    public static TokenRequest fromWire(TokenQuery wire) {
        Optional<Duration> ttl =
                wire.isSetTtlMillis() ? Optional.of(Duration.ofMillis(wire.getTtlMillis())) : Optional.empty();
        return new TokenRequest(
                scopes(wire.getScopes()),
                fromWire(wire.getLimits(), List.of()),
                ttl,
                Optional.ofNullable(wire.getNote()),
                rulesFromWire(wire.getRules()));
    }

    public static TokenQuery toWire(TokenRequest request, CallContext context) {
        TokenQuery wire = new TokenQuery(scopes(request.scopes()))
                .setLimits(toWire(request.limits()))
                .setContext(WireContext.toWire(context));
        if (!request.rules().isEmpty()) {
            wire.setRules(rulesToWire(request.rules()));
        }
        request.ttl().ifPresent(ttl -> wire.setTtlMillis(ttl.toMillis()));
        request.note().ifPresent(wire::setNote);
        return wire;
    }

    public static io.tagbahn.thrift.TokenInfo toWire(TokenInfo info) {
        io.tagbahn.thrift.TokenInfo wire = new io.tagbahn.thrift.TokenInfo(
                info.id(),
                scopes(info.scopes()),
                toWire(info.limits()),
                info.created().toEpochMilli(),
                info.createdBy());
        if (!info.rules().isEmpty()) {
            wire.setRules(rulesToWire(info.rules()));
        }
        info.expires().ifPresent(at -> wire.setExpiresMillis(at.toEpochMilli()));
        info.revoked().ifPresent(at -> wire.setRevokedMillis(at.toEpochMilli()));
        info.note().ifPresent(wire::setNote);
        info.usage().lastUsed().ifPresent(at -> wire.setLastUsedMillis(at.toEpochMilli()));
        info.usage().knownSince().ifPresent(at -> wire.setUsageKnownSinceMillis(at.toEpochMilli()));
        return wire;
    }

    public static TokenInfo fromWire(io.tagbahn.thrift.TokenInfo wire) {
        return new TokenInfo(
                wire.getId(),
                scopes(wire.getScopes()),
                fromWire(wire.getLimits(), List.of()),
                Instant.ofEpochMilli(wire.getCreatedMillis()),
                wire.getCreatedBy(),
                instant(wire.isSetExpiresMillis(), wire.getExpiresMillis()),
                instant(wire.isSetRevokedMillis(), wire.getRevokedMillis()),
                Optional.ofNullable(wire.getNote()),
                rulesFromWire(wire.getRules()),
                new TokenUsage(
                        instant(wire.isSetLastUsedMillis(), wire.getLastUsedMillis()),
                        instant(wire.isSetUsageKnownSinceMillis(), wire.getUsageKnownSinceMillis())));
    }

    private static Optional<Instant> instant(boolean isSet, long epochMillis) {
        return isSet ? Optional.of(Instant.ofEpochMilli(epochMillis)) : Optional.empty();
    }

    public static io.tagbahn.thrift.NewToken toWire(NewToken made) {
        return new io.tagbahn.thrift.NewToken(made.token(), toWire(made.info()), made.warnings());
    }

    public static NewToken fromWire(io.tagbahn.thrift.NewToken wire) {
        return new NewToken(wire.getToken(), fromWire(wire.getInfo()), wire.getWarnings());
    }

    private static io.tagbahn.thrift.TokenLimits toWire(TokenLimits limits) {
        return new io.tagbahn.thrift.TokenLimits()
                .setNames(limits.names())
                .setNamePrefixes(limits.namePrefixes())
                .setTagPrefixes(limits.tagPrefixes())
                .setConcepts(limits.conceptTexts());
    }

    private static TokenLimits fromWire(io.tagbahn.thrift.@Nullable TokenLimits wire, List<String> tags) {
        io.tagbahn.thrift.TokenLimits limits = wire == null ? new io.tagbahn.thrift.TokenLimits() : wire;
        return TokenLimits.of(
                orEmpty(limits.getNames()),
                orEmpty(limits.getNamePrefixes()),
                tags,
                orEmpty(limits.getTagPrefixes()),
                orEmpty(limits.getConcepts()));
    }

    private static List<io.tagbahn.thrift.TokenRule> rulesToWire(List<TokenRule> rules) {
        return rules.stream()
                .map(rule -> new io.tagbahn.thrift.TokenRule(scopes(rule.scopes()))
                        .setLimits(toWire(rule.limits()))
                        .setNamespaces(rule.namespaces())
                        .setTags(rule.limits().tags()))
                .toList();
    }

    private static List<TokenRule> rulesFromWire(@Nullable List<io.tagbahn.thrift.TokenRule> wire) {
        List<TokenRule> rules = new ArrayList<>();
        for (io.tagbahn.thrift.TokenRule rule : orEmpty(wire)) {
            try {
                rules.add(new TokenRule(
                        scopes(rule.getScopes()),
                        orEmpty(rule.getNamespaces()),
                        fromWire(rule.getLimits(), orEmpty(rule.getTags()))));
            } catch (InvalidArgument e) {
                throw e.within("rules[" + rules.size() + "]");
            }
        }
        return rules;
    }

    private static <T> List<T> orEmpty(@Nullable List<T> values) {
        return values == null ? List.of() : values;
    }

    private static Set<Scope> scopes(List<io.tagbahn.thrift.Scope> wire) {
        Set<Scope> scopes = EnumSet.noneOf(Scope.class);
        for (io.tagbahn.thrift.Scope scope : wire) {
            if (scope == null) {
                throw new InvalidArgument("scopes", "contains a scope that this version does not know");
            }
            scopes.add(
                    switch (scope) {
                        case READ -> Scope.READ;
                        case REGISTER -> Scope.REGISTER;
                        case OPERATE -> Scope.OPERATE;
                        case ONTOLOGY -> Scope.ONTOLOGY;
                    });
        }
        return scopes;
    }

    private static List<io.tagbahn.thrift.Scope> scopes(Set<Scope> scopes) {
        List<io.tagbahn.thrift.Scope> wire = new ArrayList<>();
        for (Scope scope : scopes) {
            wire.add(
                    switch (scope) {
                        case READ -> io.tagbahn.thrift.Scope.READ;
                        case REGISTER -> io.tagbahn.thrift.Scope.REGISTER;
                        case OPERATE -> io.tagbahn.thrift.Scope.OPERATE;
                        case ONTOLOGY -> io.tagbahn.thrift.Scope.ONTOLOGY;
                    });
        }
        return wire;
    }
}
