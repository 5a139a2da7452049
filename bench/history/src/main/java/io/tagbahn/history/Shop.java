// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Draws the taxonomies, tags and queries that the simulated and the real workloads have in common. */
public final class Shop {

    public static final String ONTOLOGY = "http://example.org/shop";

    /** A namespace that falls back to the default namespace. */
    public static final String PREVIEW = "preview";

    public static final List<String> WITH_FALLBACK = List.of(PREVIEW, History.DEFAULT_NAMESPACE);

    private static final String PREFIX = ONTOLOGY + "#";
    private static final String PAYMENT = PREFIX + "payment";
    private static final String SHIPPING = PREFIX + "shipping";
    private static final String CANARY = PREFIX + "canary";
    private static final String CARD = PREFIX + "card";
    private static final String WALLET = PREFIX + "wallet";
    private static final String PARCEL = PREFIX + "parcel";
    private static final String BETA = PREFIX + "beta";

    // These two concepts move when the taxonomy changes.
    private static final String VOUCHER = PREFIX + "voucher";
    private static final String TRIAL = PREFIX + "trial";

    private static final List<String> TAGS = List.of(CARD, WALLET, PARCEL, BETA, VOUCHER, TRIAL);

    private static final Query PAYMENTS = Query.of(PAYMENT);
    public static final Query SHIPMENTS = Query.of(SHIPPING);
    public static final Query PAYMENTS_WITHOUT_CANARIES = PAYMENTS.without(CANARY);

    private Shop() {}

    public static Taxonomy anyTaxonomy(RandomGenerator random) {
        return new Taxonomy(Map.ofEntries(
                Map.entry(CARD, PAYMENT),
                Map.entry(WALLET, PAYMENT),
                Map.entry(PARCEL, SHIPPING),
                Map.entry(BETA, CANARY),
                Map.entry(VOUCHER, random.nextBoolean() ? WALLET : SHIPPING),
                Map.entry(TRIAL, random.nextBoolean() ? CANARY : SHIPPING)));
    }

    /** Returns some concepts that have nothing below them in any taxonomy, or none. */
    public static List<String> anyTags(RandomGenerator random) {
        List<String> tags = new ArrayList<>(TAGS);
        tags.removeIf(tag -> random.nextInt(4) > 0);
        return tags;
    }

    /** Returns the tags of a payment that is a canary in every taxonomy. */
    public static List<String> canaryTags(RandomGenerator random) {
        return List.of(random.nextBoolean() ? CARD : WALLET, BETA);
    }

    /** Returns a query for one concept, which every interface can express. */
    public static Query anyConcept(RandomGenerator random) {
        return inAnyNamespace(random.nextInt(3) == 0 ? SHIPMENTS : PAYMENTS, random);
    }

    /** Returns a query with several terms. */
    public static Query anyCombination(RandomGenerator random) {
        return inAnyNamespace(random.nextInt(3) == 0 ? Query.of(PAYMENT, SHIPPING) : PAYMENTS_WITHOUT_CANARIES, random);
    }

    private static Query inAnyNamespace(Query query, RandomGenerator random) {
        return random.nextInt(3) == 0 ? query.in(WITH_FALLBACK) : query;
    }

    /** Spells the concepts of a query as IRIs, or as short names, which only a node with the taxonomy can resolve. */
    public static Query anySpelling(Query query, RandomGenerator random) {
        return random.nextBoolean()
                ? query
                : new Query(query.namespaces(), shortNames(query.all()), shortNames(query.not()));
    }

    private static List<String> shortNames(List<String> terms) {
        return terms.stream().map(term -> term.replace(PREFIX, "")).toList();
    }

    /**
     * Returns the name, below the registry's domain, of a query for one term.
     *
     * @param kind {@code service} or {@code concept}
     */
    public static String dnsName(Query query, String kind) {
        String namespace = query.namespaces().get(0);
        return shortNames(query.all()).get(0) + "." + kind
                + (namespace.equals(History.DEFAULT_NAMESPACE) ? "" : "." + namespace + ".ns");
    }
}
