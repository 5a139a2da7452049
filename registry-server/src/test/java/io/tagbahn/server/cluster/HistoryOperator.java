// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.history.History;
import io.tagbahn.history.Shop;
import io.tagbahn.history.Taxonomy;
import io.tagbahn.history.Write;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.ChangeOptions;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.service.ontology.OntologyPut;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** An operator who changes the taxonomy. */
final class HistoryOperator {

    /** After this time, an upload whose outcome is unknown can no longer replace a later one. */
    private static final Duration UPLOAD_DOUBT = Duration.ofSeconds(15);

    private static final CallContext CONTEXT = HistoryClients.in(History.DEFAULT_NAMESPACE);

    private final HistoryClients clients;
    private final History history;
    private final BooleanSupplier writing;

    HistoryOperator(HistoryClients clients, BooleanSupplier writing) {
        this.clients = clients;
        this.history = clients.history;
        this.writing = writing;
    }

    /** Completes once the namespace and the first taxonomy exist. */
    CompletionStage<Void> start() {
        NamespaceInfo preview = new NamespaceInfo(new Namespace(Shop.PREVIEW), List.of(Namespace.DEFAULT));
        return clients.insist(services -> services.namespaces().put(preview, CONTEXT), () -> {})
                .thenCompose(created -> changeTaxonomy());
    }

    private CompletionStage<Void> changeTaxonomy() {
        Taxonomy taxonomy = Shop.anyTaxonomy(clients.random);
        byte[] document = taxonomy.toTurtle().getBytes(StandardCharsets.UTF_8);
        Write write = history.putTaxonomy("the operator", taxonomy);
        AtomicBoolean inDoubt = new AtomicBoolean();
        return clients.insist(services -> upload(services, document), () -> inDoubt.set(true))
                .thenRun(() -> {
                    write.acknowledged();
                    history.event(write + ": " + taxonomy.toString().replace(Shop.ONTOLOGY + "#", ""));
                    Duration calm = Duration.ofMillis(clients.random.nextInt(15_000));
                    clients.cluster.at(inDoubt.get() ? calm.plus(UPLOAD_DOUBT) : calm, () -> {
                        if (writing.getAsBoolean()) {
                            changeTaxonomy();
                        }
                    });
                });
    }

    private static CompletionStage<Void> upload(Services services, byte[] document) {
        OntologyPut put = new OntologyPut(
                new Iri(Shop.ONTOLOGY),
                ByteBuffer.wrap(document),
                "text/turtle",
                Optional.empty(),
                ChangeOptions.APPLY);
        return services.ontologies().put(put, CONTEXT).thenAccept(receipt -> {
            if (Shop.isSuperseded(receipt.warnings())) {
                throw new NotReady("the upload was superseded", Optional.empty());
            }
        });
    }
}
