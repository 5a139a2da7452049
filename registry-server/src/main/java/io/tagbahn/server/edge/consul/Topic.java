// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.server.callers.ConsulFilter;
import io.tagbahn.server.callers.RecordedQuery;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A set of instances that a query reads. The index groups instances by topic, and a change wakes only its topics. */
record Topic(Kind kind, String name) {

    static final Topic ALL = new Topic(Kind.ALL, "");

    /** The instances that have a check with a warning or a critical one. */
    static final Topic NOT_PASSING = new Topic(Kind.NOT_PASSING, "");

    enum Kind {
        ALL,
        NOT_PASSING,
        SERVICE,
        CONCEPT,
        NODE,
        SERVICE_ID,
        CHECK_ID
    }

    /** Names match in any case, and ids exactly. */
    Topic {
        name = kind == Kind.SERVICE_ID || kind == Kind.CHECK_ID ? name : name.toLowerCase(Locale.ROOT);
    }

    static Topic node(String name) {
        return new Topic(Kind.NODE, name);
    }

    static Topic serviceId(String id) {
        return new Topic(Kind.SERVICE_ID, id);
    }

    static Topic checkId(String id) {
        return new Topic(Kind.CHECK_ID, id);
    }

    /** Returns what a lookup of a service name asks. */
    static RecordedQuery query(String name, List<String> tags, ConsulFilter filter) {
        return new RecordedQuery.ConsulName(
                name.toLowerCase(Locale.ROOT),
                tags.stream().filter(tag -> !tag.isEmpty()).toList(),
                Optional.of(filter));
    }

    /** Returns the topics that a service name can stand for, in order of precedence. */
    static List<Topic> named(String name) {
        return List.of(new Topic(Kind.SERVICE, name), new Topic(Kind.CONCEPT, name));
    }
}
