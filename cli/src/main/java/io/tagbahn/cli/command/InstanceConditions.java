// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.Where;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The conditions of the option {@code --where}, as a test of listed instances. */
record InstanceConditions(Where where) {

    /** @throws InvalidArgument if a condition is malformed, or has an unknown or repeated key */
    static InstanceConditions parse(List<String> conditions) {
        Map<String, String> values = new HashMap<>();
        for (String condition : conditions) {
            String[] parts = condition.split("=", 2);
            if (parts.length < 2) {
                throw new InvalidArgument("--where", "expected KEY=VALUE, got '" + condition + "'");
            }
            if (values.put(parts[0], parts[1]) != null) {
                throw new InvalidArgument("--where", "has the key '" + parts[0] + "' twice; give each key once");
            }
        }
        try {
            return new InstanceConditions(new Where(values));
        } catch (InvalidArgument e) {
            throw e.at("--" + e.field());
        }
    }

    boolean accepts(ListedInstance listed) {
        return where.accepts(listed.instance())
                && where.tag().map(tag -> carries(listed, tag.spelling())).orElse(true);
    }

    /** As in lookups, the service name counts as a tag. */
    private static boolean carries(ListedInstance listed, String tag) {
        return listed.tags().contains(tag)
                || listed.instance().serviceName().value().equals(tag);
    }
}
