// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.callers.Replay;
import io.tagbahn.server.listing.RegistrationView;
import java.util.List;
import java.util.function.Predicate;

/** Replays recorded queries with the code that answers them in the APIs of other registries. Thread-safe. */
public final class ForeignApis {

    private static final int PARSED_MAX = 64;

    /** Tells which instances the queries of one API select. */
    public interface Rules {
        /** Returns the start of the API's own metadata keys. */
        String metadataPrefix();

        /**
         * Returns a test of the instances that have the query's name. It accepts those that are unavailable too.
         *
         * @throws io.tagbahn.model.InvalidArgument if the API rejects the query
         */
        Predicate<MirroredInstance> selection(RecordedQuery query);

        /** Returns the names that an instance has given itself in this API. */
        default List<String> aliases(RegistrationView registration) {
            return List.of();
        }
    }

    private final Rules consul;
    private final Rules eureka;
    private final Cache<RecordedQuery, Predicate<MirroredInstance>> parsed = Caffeine.newBuilder()
            .maximumSize(PARSED_MAX)
            .executor(Runnable::run)
            .build();

    public ForeignApis(Rules consul, Rules eureka) {
        this.consul = consul;
        this.eureka = eureka;
    }

    public Replay.ForeignView view(RegistrationView registration) {
        return new Replay.ForeignView() {
            @Override
            public boolean answers(RecordedQuery query, TermClosure closure, Principal caller) {
                Rules rules = query instanceof RecordedQuery.EurekaVip ? eureka : consul;
                return new TokenVisibility(caller, () -> closure)
                        .visible(registration, key -> key.startsWith(rules.metadataPrefix()))
                        .map(visible -> RegistryMirror.withConcepts(visible, closure))
                        .filter(parsed.get(query, rules::selection))
                        .isPresent();
            }

            @Override
            public List<String> vips() {
                return eureka.aliases(registration);
            }
        };
    }
}
