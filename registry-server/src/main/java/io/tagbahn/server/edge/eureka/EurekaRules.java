// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.eureka;

import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.service.gateway.ForeignApis;
import io.tagbahn.server.service.gateway.MirroredInstance;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Tells which instances are behind a virtual address, for a request and for its replay. */
public final class EurekaRules implements ForeignApis.Rules {

    @Override
    public String metadataPrefix() {
        return EurekaKeys.PREFIX;
    }

    @Override
    public Predicate<MirroredInstance> selection(RecordedQuery query) {
        return mirrored -> selects((RecordedQuery.EurekaVip) query, EurekaInstance.of(mirrored, app -> false));
    }

    @Override
    public List<String> aliases(RegistrationView registration) {
        return vips(
                        RecordedQuery.EurekaVip.Kind.EITHER,
                        EurekaInstance.of(new MirroredInstance(registration, List.of()), app -> false))
                .toList();
    }

    static boolean selects(RecordedQuery.EurekaVip vip, EurekaInstance instance) {
        return vips(vip.kind(), instance).anyMatch(vip.name()::equalsIgnoreCase);
    }

    private static Stream<String> vips(RecordedQuery.EurekaVip.Kind kind, EurekaInstance instance) {
        return switch (kind) {
            case PLAIN -> instance.vips(EurekaKeys.VIP).stream();
            case SECURE -> instance.vips(EurekaKeys.SECURE_VIP).stream();
            case EITHER ->
                Stream.of(EurekaKeys.VIP, EurekaKeys.SECURE_VIP)
                        .flatMap(key -> instance.vips(key).stream())
                        .distinct();
        };
    }
}
