// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.model.NamesPage;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import java.util.List;
import java.util.stream.Stream;

/** Lists the available service ids: semantic aliases and registered service names. */
final class ServiceIds {

    private ServiceIds() {}

    static List<String> of(NamesPage entries, WatchedServices services) {
        Stream<String> names = entries.names().stream().filter(entry -> Tag.parse(entry) instanceof ServiceName);
        return Stream.concat(services.meanings().stream(), names).distinct().toList();
    }
}
