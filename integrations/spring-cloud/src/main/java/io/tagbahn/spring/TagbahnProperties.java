// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * What an application may say about its registry, under {@code tagbahn}.
 *
 * @param enabled whether anything of this is done
 * @param registries addresses of nodes, HOST:PORT; one is enough, the others are learnt of
 * @param caller name under which the registry counts the calls of this application; spring.application.name where absent
 * @param token shown with every call
 * @param tokenFile file that holds the token; it may be replaced
 * @param tls of the connections to the registry
 * @param locality where this application runs
 * @param discovery how others are found
 * @param registration how this application is found
 */
@ConfigurationProperties("tagbahn")
public record TagbahnProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("127.0.0.1:21300") List<String> registries,
        @Nullable String caller,
        @Nullable String token,
        @Nullable Path tokenFile,
        @DefaultValue Tls tls,
        @DefaultValue Place locality,
        @DefaultValue Discovery discovery,
        @DefaultValue Registered registration) {

    /** @throws IllegalArgumentException where both token and tokenFile are given */
    public TagbahnProperties {
        if (token != null && tokenFile != null) {
            throw new IllegalArgumentException("tagbahn.token and tagbahn.token-file: give one of them");
        }
        registries = List.copyOf(registries);
    }

    /** Without the token. */
    @Override
    public String toString() {
        return "TagbahnProperties[registries=" + registries + ", discovery=" + discovery + ", registration="
                + registration + "]";
    }

    /**
     * Encryption of the connections to the registry.
     *
     * @param enabled whether they are encrypted where none of the files is given; with any of them they always are
     * @param authorities PEM file of the authorities that are believed; those of the JVM where absent
     * @param certificate PEM file of the certificate that is shown to nodes
     * @param key PEM file of its private key
     */
    public record Tls(
            @DefaultValue("false") boolean enabled,
            @Nullable Path authorities,
            @Nullable Path certificate,
            @Nullable Path key) {

        /** Who names a file means encryption: the token must not travel in the clear for want of a second property. */
        boolean wanted() {
            return enabled || authorities != null || certificate != null || key != null;
        }
    }

    /**
     * Where an application runs.
     *
     * @param node machine
     * @param zone zone of the machine
     * @param region region of the zone
     */
    public record Place(
            @Nullable String node,
            @Nullable String zone,
            @Nullable String region) {}

    /**
     * How others are found.
     *
     * @param order of this discovery client among others
     * @param timeout how long a first question waits for the registry
     * @param servicesMax services that are watched at a time, 1..100000; past it, the one that was asked for longest ago goes
     * @param meanings service ids that stand for a meaning: a concept's IRI, or a statement; all others are names
     */
    public record Discovery(
            @DefaultValue("0") int order,
            @DefaultValue("2s") Duration timeout,
            @DefaultValue("1000") int servicesMax,
            @DefaultValue Map<String, String> meanings) {

        private static final int SERVICES_MAX = 100_000;

        public Discovery {
            if (servicesMax < 1 || servicesMax > SERVICES_MAX) {
                throw new IllegalArgumentException(
                        "tagbahn.discovery.services-max: " + servicesMax + " is not within 1.." + SERVICES_MAX);
            }
            if (timeout.isNegative() || timeout.isZero()) {
                throw new IllegalArgumentException("tagbahn.discovery.timeout: " + timeout + " is not above 0");
            }
            meanings = Map.copyOf(meanings);
        }
    }

    /**
     * How this application is found.
     *
     * @param enabled whether it is registered
     * @param serviceName its name; spring.application.name where absent
     * @param instanceId of this process, unique in the registry; NAME/HOST:PORT where absent
     * @param host that others connect to; server.address, or the first address of this machine, where absent
     * @param port that others connect to; the web server's where absent
     * @param namedPorts further ports by name
     * @param tags IRIs and statements that say what it offers
     * @param metadata free text by key
     * @param weight its share of the traffic, 0..65535
     * @param secure whether it is called by HTTPS; whether the web server has TLS where absent
     * @param lease how long it stays registered without a sign of life
     * @param drain how long it goes on serving once it has said that it ends, before the web server stops
     * @param closeTimeout how long to wait at the end until the registry knows
     * @param followReadiness whether it is handed out only while it accepts traffic, as Boot's readiness state says
     */
    public record Registered(
            @DefaultValue("true") boolean enabled,
            @Nullable String serviceName,
            @Nullable String instanceId,
            @Nullable String host,
            @Nullable Integer port,
            @DefaultValue Map<String, Integer> namedPorts,
            @DefaultValue List<String> tags,
            @DefaultValue Map<String, String> metadata,
            @DefaultValue("100") int weight,
            @Nullable Boolean secure,
            @DefaultValue("30s") Duration lease,
            @DefaultValue("5s") Duration drain,
            @DefaultValue("2s") Duration closeTimeout,
            @DefaultValue("true") boolean followReadiness) {

        public Registered {
            if (drain.isNegative()) {
                throw new IllegalArgumentException("tagbahn.registration.drain: " + drain + " is below 0");
            }
            namedPorts = Map.copyOf(namedPorts);
            tags = List.copyOf(tags);
            metadata = Map.copyOf(metadata);
        }
    }
}
