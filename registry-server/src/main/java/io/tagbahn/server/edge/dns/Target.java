// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.handler.codec.dns.DnsRecordType;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.Namespace;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.edge.ConsulDirectory.Found;
import java.net.InetAddress;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** The object that a queried name refers to. */
sealed interface Target {

    /** Returns what the same name refers to below {@code NAMESPACE.ns}. */
    default Target in(Namespace namespace) {
        return new Nonexistent();
    }

    /** A name outside the domain. */
    record Foreign() implements Target {}

    /** The zone apex: the domain itself. */
    record Apex() implements Target {}

    /** An empty non-terminal: a name with subdomains but no records. */
    record Empty() implements Target {

        @Override
        public Target in(Namespace namespace) {
            return new NamespaceRoot(namespace);
        }
    }

    /** An empty non-terminal that exists if the namespace does. */
    record NamespaceRoot(Namespace namespace) implements Target {}

    /** A name that does not exist. */
    record Nonexistent() implements Target {}

    /** The name of the domain's authoritative server. */
    record NameServer() implements Target {}

    /** A name that encodes an IP address. */
    record Address(InetAddress address) implements Target {}

    /** A set of registered instances. */
    record Instances(Source source, Form form, String port, Namespace namespace) implements Target {

        Instances(Source source, Form form, String port) {
            this(source, form, port, Namespace.DEFAULT);
        }

        @Override
        public Target in(Namespace other) {
            return new Instances(source, form, port, other);
        }

        /** @param port the lower-case port name; empty unless the form is {@code NAMED_PORT} */
        public Instances {
            if (port.isEmpty() == (form == Form.NAMED_PORT)) {
                throw new IllegalArgumentException("port name '" + port + "' is invalid for name form " + form);
            }
        }
    }

    /** Selects the instances. */
    sealed interface Source {}

    /**
     * The instances of a service.
     *
     * @param name the name as it was queried
     * @param folded the name in lower case
     */
    record Service(String name, String folded) implements Source {}

    /** The instances that offer a concept. */
    record Concept(MatchQuery query) implements Source {}

    /** The instances that offer the concept with this short name, in lower case, if exactly one concept has it. */
    record ShortName(String folded) implements Source {}

    /**
     * The instances that a lookup lists for a record type.
     *
     * @param hasPorts false if they stand for machines, which have an address, and their metadata as text records
     */
    record Listed(BiFunction<DnsRecordType, CallContext, CompletionStage<Found>> lookup, boolean hasPorts)
            implements Source {}

    /** The syntactic form of a name, which determines the records it has. */
    enum Form {
        /** {@code NAME}: addresses or an alias, or the main port with SRV. */
        PLAIN,
        /** {@code _NAME._tcp}: SRV for the main port (RFC 2782). */
        MAIN_PORT,
        /** {@code _PORT._tcp.NAME}: SRV for a named port (RFC 2782). */
        NAMED_PORT,
        /** {@code _tcp.NAME}: an empty non-terminal above the named ports. */
        BETWEEN
    }
}
