// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.Host;
import java.util.List;
import java.util.Optional;

/**
 * What the instances that are counted together have in common. The {@link Grouping} decides which parts it has besides the service.
 *
 * @param tags without the prefix of the namespace
 * @param classes the C of each statement {@code S a C}
 * @param importName the import whose leased copies the instances are
 */
public record InstanceGroup(
        String service, Optional<Host> host, List<String> tags, List<String> classes, Optional<String> importName) {

    public InstanceGroup {
        tags = List.copyOf(tags);
        classes = List.copyOf(classes);
    }

    public static InstanceGroup of(String service) {
        return new InstanceGroup(service, Optional.empty(), List.of(), List.of(), Optional.empty());
    }
}
