// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.wire;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.NewToken;
import io.tagbahn.model.Scope;
import io.tagbahn.model.TokenInfo;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.model.TokenRequest;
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
        return new TokenRequest(
                scopes(wire.getScopes()),
                fromWire(wire.getLimits()),
                wire.isSetTtlMillis() ? Optional.of(Duration.ofMillis(wire.getTtlMillis())) : Optional.empty(),
                Optional.ofNullable(wire.getNote()));
    }

    public static TokenQuery toWire(TokenRequest request, CallContext context) {
        TokenQuery wire = new TokenQuery(scopes(request.scopes()))
                .setLimits(toWire(request.limits()))
                .setContext(WireContext.toWire(context));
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
        info.expires().ifPresent(at -> wire.setExpiresMillis(at.toEpochMilli()));
        info.revoked().ifPresent(at -> wire.setRevokedMillis(at.toEpochMilli()));
        info.note().ifPresent(wire::setNote);
        return wire;
    }

    public static TokenInfo fromWire(io.tagbahn.thrift.TokenInfo wire) {
        return new TokenInfo(
                wire.getId(),
                scopes(wire.getScopes()),
                fromWire(wire.getLimits()),
                Instant.ofEpochMilli(wire.getCreatedMillis()),
                wire.getCreatedBy(),
                wire.isSetExpiresMillis()
                        ? Optional.of(Instant.ofEpochMilli(wire.getExpiresMillis()))
                        : Optional.empty(),
                wire.isSetRevokedMillis()
                        ? Optional.of(Instant.ofEpochMilli(wire.getRevokedMillis()))
                        : Optional.empty(),
                Optional.ofNullable(wire.getNote()));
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
                .setConcepts(limits.concepts().stream().map(Iri::value).toList());
    }

    private static TokenLimits fromWire(io.tagbahn.thrift.@Nullable TokenLimits wire) {
        if (wire == null) {
            return TokenLimits.NONE;
        }
        List<Iri> concepts = new ArrayList<>();
        List<String> values = orEmpty(wire.getConcepts());
        for (int i = 0; i < values.size(); i++) {
            try {
                concepts.add(new Iri(values.get(i)));
            } catch (InvalidArgument e) {
                throw e.at("limits.concepts[" + i + "]");
            }
        }
        return new TokenLimits(
                orEmpty(wire.getNames()), orEmpty(wire.getNamePrefixes()), orEmpty(wire.getTagPrefixes()), concepts);
    }

    private static List<String> orEmpty(@Nullable List<String> values) {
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
