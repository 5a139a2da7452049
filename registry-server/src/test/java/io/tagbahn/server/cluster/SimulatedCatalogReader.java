// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.CatalogDigests;
import io.tagbahn.model.CatalogPage;
import io.tagbahn.model.CatalogRequest;
import io.tagbahn.model.CatalogResponse;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NewToken;
import io.tagbahn.server.service.lookup.NamesQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** A reader of the catalog that resumes by digests, as the IDL describes it. */
final class SimulatedCatalogReader {

    final Namespace namespace;
    final Set<String> entries = new TreeSet<>();

    /** Where a node has sent more than the changes and the buckets that differ. */
    final List<String> waste = new ArrayList<>();

    int limit = 100_000;
    int resumptions;
    int entriesReceived;

    /** Whether the last page was marked, and whether it has brought the reader up to date. */
    boolean incomplete;

    boolean isCurrent;

    private final SimulatedShop shop;
    private CallContext context = CallContext.NONE;
    private Optional<String> token = Optional.empty();
    private Optional<Set<String>> loading = Optional.empty();
    private Predicate<String> isReplaced = entry -> true;
    private boolean isLoaded;

    /** @param limits those of its token, as a rule spells them */
    SimulatedCatalogReader(SimulatedShop shop, Namespace namespace, String limits) {
        this.shop = shop;
        this.namespace = namespace;
        useToken(limits);
    }

    void useToken(String limits) {
        NewToken created = shop.token(("read namespace=* " + limits).strip(), Optional.empty());
        context = CallContext.NONE.withToken(Optional.of(created.token())).withNamespace(namespace);
    }

    void forgetPosition() {
        token = Optional.empty();
    }

    /** Reads and applies one page. */
    CompletionStage<CatalogResponse> read(String node, Duration wait) {
        Optional<CatalogDigests> digests = token.isEmpty() && isLoaded
                ? Optional.of(CatalogDigests.of(hashes(), CatalogDigests.bucketsFor(entries.size())))
                : Optional.empty();
        CatalogRequest request = new CatalogRequest(token, true, digests);
        return shop.call(
                        node,
                        services -> services.watches()
                                .catalog(request, OptionalInt.of(limit), Optional.of(wait), true, context))
                .thenApply(response -> {
                    apply(response);
                    if (isCurrent
                            && response.buckets().isPresent()
                            && !response.buckets().equals(digests.map(before -> before.differingFrom(hashes())))) {
                        waste.add("a bucket that was equal");
                    }
                    return response;
                });
    }

    /** Reads pages until it is up to date. */
    void catchUp(String node) {
        isCurrent = false;
        for (int pages = 0; !isCurrent; pages++) {
            if (pages == 1_000) {
                throw new AssertionError("the pages of " + node + " do not end");
            }
            shop.await(read(node, Duration.ZERO));
        }
    }

    /** Returns what {@code serviceNames} shows to the same token. */
    List<String> listing(String node) {
        NamesQuery all = new NamesQuery("", OptionalInt.empty(), Optional.empty());
        return shop.await(shop.call(node, services -> services.discovery().serviceNames(all, context)))
                .names();
    }

    private LongStream hashes() {
        return entries.stream().mapToLong(CatalogDigests::hash);
    }

    private void apply(CatalogResponse response) {
        CatalogPage page = response.page();
        boolean beginsSnapshot = page.reset() || response.buckets().isPresent();
        isCurrent = !page.more() && (beginsSnapshot || loading.isEmpty());
        if (response.expired()) {
            entries.addAll(page.added());
            forgetPosition();
            return;
        }
        token = Optional.of(page.token());
        incomplete = page.incomplete();
        entriesReceived += page.added().size();
        if (beginsSnapshot) {
            beginSnapshot(response.buckets());
        }
        if (loading.isEmpty()) {
            page.removed().forEach(entries::remove);
            entries.addAll(page.added());
            return;
        }
        page.added().stream().filter(isReplaced.negate()).forEach(entry -> waste.add(entry + " of another bucket"));
        loading.get().addAll(page.added());
        if (!page.more()) {
            entries.removeIf(isReplaced);
            entries.addAll(loading.get());
            loading = Optional.empty();
            isLoaded = true;
        }
    }

    private void beginSnapshot(Optional<CatalogDigests.Buckets> buckets) {
        loading = Optional.of(new HashSet<>());
        isReplaced = entry -> buckets.isEmpty() || buckets.get().contains(CatalogDigests.hash(entry));
        if (buckets.isPresent()) {
            resumptions++;
        } else if (isLoaded) {
            waste.add("a second download");
        }
    }
}
