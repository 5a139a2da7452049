// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.ontology;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.Signal;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.StorableOntology;
import io.tagbahn.semantics.internal.closure.ConceptHistory;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.closure.TermsInUse;
import io.tagbahn.semantics.internal.description.StatedFact;
import io.tagbahn.semantics.internal.impact.DefinitionChange;
import io.tagbahn.semantics.internal.impact.DefinitionChange.Side;
import io.tagbahn.semantics.internal.impact.StatedFacts;
import io.tagbahn.semantics.internal.limits.Jena;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.parsing.OntologyParser;
import io.tagbahn.server.protocol.OntologyHead;
import io.tagbahn.text.Causes;
import io.tagbahn.text.Sha256;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ontologies of one node. Parses and persists the documents, and compiles them into one closure that is replaced
 * atomically.
 *
 * <p>All slow work runs on one executor, one document at a time. Any thread can read the active set through a volatile
 * reference. Because the work is sequential, each task can charge its memory to a {@link HeapBudget} of its own.
 */
public final class OntologyRepository {

    /** A larger result of {@link #readFacts} is not kept, so that it takes at most about 2 MiB. */
    private static final int KEPT_FACTS_MAX = 5_000;

    private static final Logger log = LoggerFactory.getLogger(OntologyRepository.class);

    private final OntologyTerms config;
    private final OntologyFiles files;
    private final Executor executor;
    private final OntologyParser parser;
    private final ConceptHistory history = new ConceptHistory();
    private volatile byte[] savedHistory = new byte[0];

    /** The changes that another node has recorded in the history. Confined to the executor. */
    private Set<OntologyHead> recordedElsewhere = Set.of();

    /** A description of each stored document that could not be loaded, by the hash of its IRI. */
    private final Map<String, String> unreadable = new ConcurrentHashMap<>();

    private volatile OntologySet active;
    private volatile KeptFacts keptFacts = new KeptFacts("", Set.of(), List.of());
    private volatile Consumer<TermClosure> listener = closure -> {};
    private volatile Supplier<TermsInUse> usage = () -> TermsInUse.UNKNOWN;
    private volatile LongConsumer heapListener = bytes -> {};
    private volatile LongSupplier heapBytesMax = () -> Long.MAX_VALUE;
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();

    /** What happens to a change that cannot be written to disk. */
    public enum IfUnwritable {
        REJECT,
        /** The change becomes active, and the write is retried. */
        USE_FROM_MEMORY
    }

    /** @param executor must run tasks sequentially, in submission order; may reject tasks */
    public OntologyRepository(OntologyTerms config, OntologyFiles files, Executor executor) {
        this.config = config;
        this.files = files;
        this.executor = executor;
        this.parser = new OntologyParser(config.document());
        this.active = OntologySet.empty(TermClosure.of(List.of(), config.scope(), history));
    }

    /**
     * Sets the listener that receives each new closure before it becomes active. It runs on the executor and may block.
     */
    public void onClosure(Consumer<TermClosure> newListener) {
        listener = newListener;
    }

    /** Sets the source that a full history asks what is in use. It runs on the executor and may block. */
    public void onFullHistory(Supplier<TermsInUse> newUsage) {
        usage = newUsage;
    }

    /**
     * Divides the heap between the ontologies and the registrations. Call it before {@link #load}.
     *
     * @param needed receives the heap that the active ontologies need, after each change
     * @param bytesMax supplies the heap up to which an upload may enlarge them
     */
    public void shareHeap(LongConsumer needed, LongSupplier bytesMax) {
        heapListener = needed;
        heapBytesMax = bytesMax;
    }

    public OntologyTerms config() {
        return config;
    }

    /** Returns the active ontologies. */
    public OntologySet active() {
        return active;
    }

    /** Returns whether the persisted ontologies have been loaded. */
    public boolean isLoaded() {
        return loaded.isDone();
    }

    /** Completes once the persisted ontologies have been loaded. */
    public CompletionStage<Void> whenLoaded() {
        return loaded.minimalCompletionStage();
    }

    /** Describes the stored documents that the active set lacks, until each is replaced or removed. */
    public List<String> unreadable() {
        return unreadable.isEmpty()
                ? List.of()
                : unreadable.values().stream().sorted().toList();
    }

    public boolean isUnreadable(Iri iri) {
        return unreadable.containsKey(Sha256.of(iri.value()));
    }

    /**
     * Loads the persisted ontologies. A document that cannot be read, that this version rejects, or that does not fit
     * into the heap is {@linkplain #unreadable unreadable}. Its file stays.
     *
     * @throws UncheckedIOException immediately, if the stored documents cannot be listed
     */
    public CompletionStage<Void> load() {
        List<OntologyHead> stored;
        try {
            stored = files.load();
            unreadable.putAll(files.damaged());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the stored ontologies: " + Causes.describe(e), e);
        }
        return submit(() -> {
            try {
                byte[] saved = files.loadHistory();
                history.merge(saved);
                savedHistory = saved;
            } catch (IOException e) {
                log.warn("starting without the history of concepts: {}", Causes.describe(e));
            }
            Map<OntologyHead, Optional<Ontology>> read = new HashMap<>();
            long closureBytesSoFar = 0;
            // Smallest first, so that a document that is too large does not crowd out the others.
            for (OntologyHead head : stored.stream()
                    .sorted(Comparator.comparingInt(OntologyHead::bytes))
                    .toList()) {
                try {
                    HeapBudget memory = HeapBudget.forStored();
                    Optional<Ontology> ontology =
                            read(head, head.isRemoved() ? new byte[0] : stored(head, memory), memory);
                    long closureBytes = closureBytesSoFar
                            + ontology.map(Ontology::closureBytes).orElse(0L);
                    memory.require(closureBytes);
                    closureBytesSoFar = closureBytes;
                    read.put(head, ontology);
                } catch (RegistryException e) {
                    log.warn("skipping ontology {}: {}", head.iri(), Causes.describe(e));
                    unreadable.put(Sha256.of(head.iri()), head.iri());
                }
            }
            if (!read.isEmpty()) {
                activate(active.with(read, all -> compileStored(all, read.keySet())), read.keySet());
            }
            loaded.complete(null);
            return null;
        });
    }

    /** The node opens even if it has no room for the facts that its shapes read. */
    private TermClosure compileStored(Collection<Ontology> ontologies, Collection<OntologyHead> heads) {
        TermClosure closure = active.closure().successor(ontologies);
        HeapBudget memory = HeapBudget.forStored();
        try {
            return closure.withShapes(
                    ontologies, of -> reparse(of, heads, memory).orElseThrow(), memory);
        } catch (RegistryException e) {
            log.warn("descriptions are not checked until an ontology changes: {}", Causes.describe(e));
            return closure;
        }
    }

    /** @param unstored parses the document that is not stored yet, if a shape reads its facts */
    private TermClosure compile(Collection<Ontology> ontologies, UnaryOperator<Ontology> unstored, HeapBudget memory) {
        memory.charge(closureBytes(ontologies));
        return active.closure()
                .successor(ontologies)
                .withShapes(
                        ontologies,
                        of -> reparse(of, active.present(), memory).orElseGet(() -> unstored.apply(of)),
                        memory);
    }

    private Optional<Ontology> reparse(Ontology condensed, Collection<OntologyHead> stored, HeapBudget memory) {
        return stored.stream()
                .filter(head -> head.iri().equals(condensed.iri().value())
                        && head.contentHash().equals(condensed.contentHash()))
                .findFirst()
                .map(head -> parseStored(head, memory));
    }

    private static long closureBytes(Collection<Ontology> ontologies) {
        return ontologies.stream().mapToLong(Ontology::closureBytes).sum();
    }

    /** Every change compiles a second closure while the active one is in use. */
    private static long heapBytes(Collection<Ontology> ontologies) {
        return ontologies.stream().mapToLong(Ontology::condensedBytes).sum() + 2 * closureBytes(ontologies);
    }

    private void checkHeap(Collection<Ontology> before, Collection<Ontology> after) {
        long bytes = heapBytes(after);
        long bytesMax = heapBytesMax.getAsLong();
        if (bytes > bytesMax && bytes > heapBytes(before)) {
            throw HeapBudget.uploadRefusal(
                    "needs more memory than this node has free beside its registrations: the ontologies would take "
                            + (bytes >> 10) + " KiB, and may take " + (bytesMax >> 10) + " KiB");
        }
    }

    private Optional<Ontology> read(OntologyHead head, byte[] document, MemoryBudget memory) {
        if (head.isRemoved()) {
            return Optional.empty();
        }
        Jena.startOffline();
        return Optional.of(parser.parse(new Iri(head.iri()), RdfFormat.ofMediaType(head.mediaType()), document, memory)
                .condensed());
    }

    /**
     * Reads an uploaded file and compiles it with the active documents, without storing or activating it.
     *
     * @param mediaType the type that the caller stated; the content takes precedence
     * @param file charges and returns the uploaded bytes
     * @return a stage that fails with {@link InvalidArgument} if the document is invalid or would exceed a limit or the free heap
     */
    public CompletionStage<OntologyDraft> draft(Iri iri, String mediaType, Function<MemoryBudget, byte[]> file) {
        return submit(() -> {
            checkLimits(iri, 0);
            Jena.startOffline();
            HeapBudget memory = HeapBudget.forUpload();
            Upload upload = read(iri, mediaType, file, memory);
            OntologySet before = active;
            Collection<Ontology> after = before.ontologiesAfter(
                            OntologyHead.removed(iri.value(), 0), Optional.of(upload.ontology()))
                    .values();
            checkHeap(before.ontologies().values(), after);
            TermClosure closure = compile(
                    after,
                    _ -> parser.parse(iri, upload.format(), upload.document().array(), memory),
                    memory);
            keepRoomForNextClosure(after, before.ontologies().values(), memory);
            return new OntologyDraft(
                    upload.ontology(), upload.document().array(), upload.format(), before.closure(), closure);
        });
    }

    /** Returns a draft as it is, or compiles it again if the active documents have changed since. */
    public CompletionStage<OntologyDraft> redraft(OntologyDraft draft) {
        return submit(() -> {
            if (draft.before().version().equals(active.closure().version())) {
                return draft;
            }
            Ontology ontology = draft.ontology();
            Collection<Ontology> after = active.ontologiesAfter(
                            OntologyHead.removed(ontology.iri().value(), 0), Optional.of(ontology))
                    .values();
            HeapBudget memory = HeapBudget.forStored();
            TermClosure closure =
                    compile(after, of -> parser.parse(of.iri(), draft.format(), draft.document(), memory), memory);
            return new OntologyDraft(ontology, draft.document(), draft.format(), active.closure(), closure);
        });
    }

    /** The active closure, and the one that removing an ontology would leave. */
    public record RemovalDraft(TermClosure before, TermClosure after) {}

    /** Compiles the active documents except one, without activating the result. */
    public CompletionStage<RemovalDraft> draftRemoval(Iri iri) {
        return submit(() -> {
            Map<String, Ontology> rest = active.ontologiesAfter(OntologyHead.removed(iri.value(), 0), Optional.empty());
            return new RemovalDraft(
                    active.closure(), compile(rest.values(), UnaryOperator.identity(), HeapBudget.forStored()));
        });
    }

    /**
     * Removing an ontology compiles a closure while the active one is in use, and must remain possible.
     *
     * @param replaced the ontologies of a closure that will be garbage by then; it frees about half of its estimate or more
     */
    private static void keepRoomForNextClosure(
            Collection<Ontology> ontologies, Collection<Ontology> replaced, HeapBudget memory) {
        memory.requireForLater(Math.max(0, closureBytes(ontologies) - closureBytes(replaced) / 2));
    }

    private record Upload(Ontology ontology, RdfFormat format, ByteBuffer document) {}

    /** A method of its own, so that the triples are garbage before the closure is compiled. */
    private Upload read(Iri iri, String mediaType, Function<MemoryBudget, byte[]> file, MemoryBudget memory) {
        StorableOntology read = new OntologyReader(config.document())
                .withIri(iri)
                .expectingMediaType(mediaType)
                .withPrefixesOf(new Closure(active.closure()))
                .read(file.apply(memory), memory);
        checkLimits(iri, read.document().length);
        return new Upload(read.ontology().condensed(), read.format(), ByteBuffer.wrap(read.document()));
    }

    private void checkLimits(Iri iri, int bytes) {
        OntologySet set = active;
        Optional<OntologyHead> known = set.head(iri.value()).filter(head -> !head.isRemoved());
        if (known.isEmpty() && set.present().size() >= config.documentsMax()) {
            throw new InvalidArgument(
                    "iri", "the limit of " + config.documentsMax() + " ontologies is reached; remove one first");
        }
        long others = set.bytes() - known.map(OntologyHead::bytes).orElse(0);
        if (others + bytes > config.bytesMax()) {
            throw new InvalidArgument(
                    "document",
                    "total size of all ontologies would exceed the limit of " + config.bytesMax() + " bytes");
        }
    }

    /**
     * Applies a change unless it is already known or superseded. The stage completes once the result is active.
     *
     * @return whether anything changed; fails with {@link InvalidArgument} if the document is invalid
     */
    public CompletionStage<Boolean> apply(OntologyHead head, byte[] document) {
        return apply(head, document, Optional.empty(), () -> {}, IfUnwritable.USE_FROM_MEMORY);
    }

    /**
     * Applies a change after a last check when it reaches the front of the queue.
     *
     * @param draft the document as this node has already read it, which saves parsing and compiling it again
     * @param admission runs first, and aborts the change by throwing
     */
    public CompletionStage<Boolean> apply(
            OntologyHead head,
            byte[] document,
            Optional<OntologyDraft> draft,
            Runnable admission,
            IfUnwritable ifUnwritable) {
        return submit(() -> {
            admission.run();
            if (active.has(head)) {
                return false;
            }
            if (!head.isRemoved() && !Sha256.of(document).equals(head.contentHash())) {
                throw new InvalidArgument("document", "does not match its content hash");
            }
            HeapBudget memory = HeapBudget.forStored();
            Optional<Ontology> ontology = draft.map(OntologyDraft::ontology).or(() -> read(head, document, memory));
            Optional<TermClosure> compiled =
                    draft.filter(known -> known.before() == active.closure()).map(OntologyDraft::after);
            UnaryOperator<Ontology> unstored =
                    of -> parser.parse(of.iri(), RdfFormat.ofMediaType(head.mediaType()), document, memory);
            OntologySet next = active.with(
                    Map.of(head, ontology), all -> compiled.orElseGet(() -> compile(all, unstored, memory)));
            // Writing the file takes two more copies of the document.
            memory.require(2L * document.length);
            switch (ifUnwritable) {
                case REJECT -> write(head, document);
                case USE_FROM_MEMORY -> files.writeOrRetry(head, document);
            }
            if (next.closure() != active.closure() && !recordedElsewhere.contains(head)) {
                if (!history.record(active.closure(), next.closure(), head.version(), usage)) {
                    log.warn("the change to {} is too large for all leases and watches to outlive it", head.iri());
                }
                saveHistory();
            }
            activate(next, Set.of(head));
            return true;
        });
    }

    /** Returns the {@link ConceptHistory} for another node or a snapshot, without its oldest unused facts if it is too large. */
    public CompletionStage<byte[]> history(int bytesMax) {
        byte[] whole = savedHistory;
        return whole.length <= bytesMax
                ? CompletableFuture.completedFuture(whole)
                : submit(() -> history.toBytes(bytesMax));
    }

    /**
     * Adds the history of a node before its documents are applied. They arrive in any order and without their earlier
     * versions, so this node cannot tell what each change took away.
     */
    public CompletionStage<Void> mergeHistory(byte[] bytes, List<OntologyHead> heads) {
        return submit(() -> {
            try {
                history.merge(bytes, active.closure(), usage);
                recordedElsewhere = Set.copyOf(heads);
                saveHistory();
            } catch (IOException e) {
                log.warn("ignoring another node's history of concepts: {}", Causes.describe(e));
            }
            return null;
        });
    }

    /**
     * Adds the history of a snapshot.
     *
     * @return a stage that fails with {@link InvalidArgument} if the history is damaged
     */
    public CompletionStage<Void> addHistory(byte[] bytes) {
        return submit(() -> {
            try {
                history.merge(bytes, active.closure(), usage);
            } catch (IOException e) {
                throw new InvalidArgument("history", "is not an exported history of concepts: " + Causes.describe(e));
            }
            saveHistory();
            return null;
        });
    }

    private void saveHistory() {
        byte[] bytes = history.toBytes(Integer.MAX_VALUE);
        if (!Arrays.equals(bytes, savedHistory)) {
            savedHistory = bytes;
            files.writeHistory(bytes);
        }
    }

    private void write(OntologyHead head, byte[] document) {
        try {
            files.write(head, document);
        } catch (IOException e) {
            throw new NotReady(
                    "cannot write the ontology to disk: " + Causes.describe(e) + "; nothing was changed",
                    Optional.empty());
        }
    }

    /** Returns false while the active version of an IRI is only in memory. */
    public boolean isSaved(String iri) {
        return files.isSaved(iri);
    }

    private void activate(OntologySet next, Set<OntologyHead> changes) {
        if (next.closure() != active.closure()) {
            listener.accept(next.closure());
        }
        active = next;
        heapListener.accept(heapBytes(next.ontologies().values()));
        changes.forEach(head -> unreadable.remove(Sha256.of(head.iri())));
        changes.forEach(head -> log.info(
                "ontology {} is {} at version {}; ontology set version is now {}",
                head.iri(),
                head.isRemoved() ? "removed" : "active",
                head.version(),
                next.closure().version()));
    }

    /**
     * Reads the document of a head.
     *
     * @return a stage that fails with {@link NotFound} if that version is no longer stored
     */
    public CompletionStage<byte[]> document(OntologyHead head) {
        return submit(() -> readDocument(head));
    }

    /**
     * Reads the document of a head on the repository's executor. Look up the head in the same task, because a change that
     * is ahead in the queue replaces the document.
     */
    public byte[] readDocument(OntologyHead head) {
        return stored(head, HeapBudget.forCopy());
    }

    private byte[] stored(OntologyHead head, HeapBudget memory) {
        // Reading the file takes a second copy of the document for a moment.
        memory.requireArrays(2L * head.bytes());
        memory.charge(head.bytes());
        try {
            return files.read(head)
                    .orElseThrow(() -> new NotFound("the requested version of " + head.iri() + " is no longer stored"));
        } catch (IOException e) {
            throw new RegistryFault("cannot read the ontology from disk: " + Causes.describe(e), e);
        }
    }

    /**
     * Allocates the buffer for a document that another node will send.
     *
     * @return a stage that fails with {@link Overloaded} if the heap has no room for it
     */
    public CompletionStage<byte[]> allocate(OntologyHead head) {
        return submit(() -> {
            HeapBudget.forStored().charge(head.bytes());
            return new byte[head.bytes()];
        });
    }

    /**
     * Parses the document of a head again, and keeps its triples. Call it as you would {@link #readDocument}.
     *
     * @throws Overloaded if the heap has no room
     */
    public Ontology readTriples(OntologyHead head) {
        HeapBudget memory = HeapBudget.forCopy();
        Ontology ontology = parseStored(head, memory);
        keepRoomForNextClosure(active.ontologies().values(), List.of(), memory);
        return ontology;
    }

    private Ontology parseStored(OntologyHead head, HeapBudget memory) {
        return parser.parse(new Iri(head.iri()), RdfFormat.ofMediaType(head.mediaType()), stored(head, memory), memory);
    }

    /**
     * Parses all documents again, one at a time, for the review of a change. Call it on the repository's executor.
     *
     * @param draft empty if the changed ontology is removed
     * @throws Overloaded if the heap has no room
     */
    public void readDefinitions(Iri changed, Optional<OntologyDraft> draft, DefinitionChange into) {
        for (OntologyHead head : active.present()) {
            HeapBudget memory = HeapBudget.forCopy();
            into.add(
                    parseStored(head, memory),
                    head.iri().equals(changed.value()) ? Set.of(Side.BEFORE) : Set.of(Side.values()),
                    memory);
        }
        draft.ifPresent(next -> {
            HeapBudget memory = HeapBudget.forCopy();
            into.add(parser.parse(changed, next.format(), next.document(), memory), Set.of(Side.AFTER), memory);
        });
    }

    /**
     * Returns what the documents state with some terms. That means parsing all of them again, so the last result is kept for the
     * next step of a rolling deploy.
     *
     * @return a stage that fails with {@link Overloaded} if the heap has no room
     */
    public CompletionStage<List<StatedFact>> readFacts(Set<String> terms, Runnable checkDeadline) {
        KeptFacts kept = keptFacts;
        if (kept.version().equals(active.closure().version()) && kept.terms().containsAll(terms)) {
            return CompletableFuture.completedFuture(kept.facts());
        }
        return submit(() -> {
            StatedFacts reader = new StatedFacts(active.closure(), terms, checkDeadline);
            List<StatedFact> facts = new ArrayList<>();
            for (OntologyHead head : active.present()) {
                HeapBudget memory = HeapBudget.forCopy();
                facts.addAll(reader.readFacts(parseStored(head, memory), memory));
            }
            if (facts.size() <= KEPT_FACTS_MAX) {
                keptFacts = new KeptFacts(active.closure().version(), terms, facts);
            }
            return facts;
        });
    }

    private record KeptFacts(String version, Set<String> terms, List<StatedFact> facts) {}

    /** Runs a task on the repository's executor, in order with the document changes. */
    public <T> CompletionStage<T> submit(Supplier<T> work) {
        CompletableFuture<T> done = new CompletableFuture<>();
        try {
            execute(() -> {
                try {
                    done.complete(work.get());
                } catch (RegistryException e) {
                    done.completeExceptionally(e);
                } catch (RuntimeException | Error e) {
                    // Catch Error too, or the caller would wait forever.
                    log.error("ontology task failed", e);
                    done.completeExceptionally(new RegistryFault("ontology task failed: " + Causes.describe(e), e));
                }
            });
        } catch (Overloaded e) {
            done.completeExceptionally(e);
        }
        return done;
    }

    /**
     * Like {@link #submit}, for a task that reports its own outcome.
     *
     * @throws Overloaded if too many tasks are waiting
     */
    public void execute(Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException e) {
            throw new Overloaded(
                    "too many pending ontology operations on this node", Signal.TRY_ELSEWHERE, Optional.of(RETRY));
        }
    }

    private static final Duration RETRY = Duration.ofSeconds(1);
}
