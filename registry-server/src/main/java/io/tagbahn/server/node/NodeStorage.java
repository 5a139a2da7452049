// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.concurrent.Threads;
import io.tagbahn.server.changes.ChangeLogs;
import io.tagbahn.server.changes.Retention;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.inference.InferenceEngine;
import io.tagbahn.server.limits.MemoryLimits;
import io.tagbahn.server.node.disk.CheckpointFile;
import io.tagbahn.server.node.disk.DataDirectory;
import io.tagbahn.server.node.disk.LeaseEventFile;
import io.tagbahn.server.node.disk.OntologyFolder;
import io.tagbahn.server.node.disk.OperatorStatusFile;
import io.tagbahn.server.node.disk.PersistentLog;
import io.tagbahn.server.protocol.Checkpoint;
import io.tagbahn.server.store.EntryListener;
import io.tagbahn.server.store.StoreLimits;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's store and the indexes that follow it, restored from the data directory.
 *
 * @param loaded the checkpoint of the leases, which is still being read
 */
record NodeStorage(
        LocalStore store,
        InferenceEngine inference,
        ChangeLogs changeLogs,
        CheckpointFile checkpointFile,
        CompletableFuture<Optional<Checkpoint>> loaded) {

    private static final Logger log = LoggerFactory.getLogger(NodeStorage.class);

    static NodeStorage open(NodeResources resources, CloseStack opened) {
        NodeConfig config = resources.config();
        Node.Sources sources = resources.sources();
        AtomicLong ontologyBytes = new AtomicLong();
        MemoryLimits memory = config.limits().store().memory().withOntologies(ontologyBytes::get);
        if (!memory.leavesRoom()) {
            log.warn(
                    "limits.bytes is too high for the heap of {} MiB, so registrations may exhaust the heap; unset it, or raise"
                            + " the heap with -Xmx",
                    memory.heapBytes() >> 20);
        }
        DataDirectory directory = resources.directory();
        OperatorStatusFile statuses = opened.add(new OperatorStatusFile(directory));
        PersistentLog registrations = opened.add(new PersistentLog(directory));
        LeaseEventFile leaseEvents = opened.add(new LeaseEventFile(directory));
        CheckpointFile checkpoint = opened.add(new CheckpointFile(directory, sources.clock()));
        CompletableFuture<Optional<Checkpoint>> loaded = load(config, checkpoint, opened);
        LocalStore store = opened.add(new LocalStore(
                config.limits().store().withMemory(memory),
                config.lease(),
                config.limits().writesQueuedMax(),
                sources.ticker(),
                sources.clock(),
                statuses.load(),
                statuses));
        store.lateness().tolerate(sources.timeoutMin());
        InferenceEngine inference = opened.add(new InferenceEngine(
                config.ontologies(),
                new OntologyFolder(directory),
                Runtime.getRuntime().availableProcessors(),
                config.limits().service().answerBytesMax(),
                sources.ticker()));
        inference
                .repository()
                .shareHeap(
                        ontologyBytes::set,
                        () -> memory.ontologyBytesMax(store.memory().usedBytes()));
        ChangeLogs changeLogs = new ChangeLogs(
                sources.random().nextLong(),
                Retention.of(
                        config.watches().changesMax(),
                        config.watches().changeBytesMax(),
                        config.limits().service().answerBytesMax()),
                sources.ticker());
        store.onEntries(EntryListener.both(inference.indexer(), changeLogs));
        if (!store.restorePersistent(registrations.load(), registrations)) {
            throw registrations.tooLarge();
        }
        store.leaseEvents()
                .restore(leaseEvents.load(), leaseEvents, sources.ticker().getAsLong());
        inference.start();
        store.start();
        return new NodeStorage(store, inference, changeLogs, checkpoint, loaded);
    }

    /** Reads the checkpoint on another thread, while this one builds the rest of the node. */
    private static CompletableFuture<Optional<Checkpoint>> load(
            NodeConfig config, CheckpointFile file, CloseStack opened) {
        if (!config.lease().checkpoint()) {
            file.remove();
            return CompletableFuture.completedFuture(Optional.empty());
        }
        StoreLimits limits = config.limits().store();
        CompletableFuture<Optional<Checkpoint>> loaded = CompletableFuture.supplyAsync(
                () -> file.load(config.lease().tombstone(), (long) limits.instancesMax() + limits.tombstonesMax()),
                task -> Threads.daemon("checkpoint-reader", task).start());
        // A start that fails must not unlock the directory before that thread has ended.
        CompletableFuture<Void> ended = loaded.handle((checkpoint, error) -> null);
        opened.add((AutoCloseable) ended::join);
        return loaded;
    }

    /** Waits for the checkpoint, and hands it to the store. */
    void restoreLeases(NodeResources resources) {
        NodeConfig config = resources.config();
        Optional<Checkpoint> checkpoint = loaded.join();
        if (config.lease().checkpoint()) {
            store.keepCheckpoint(checkpoint, checkpointFile, config.lease().tombstone());
        }
        if (checkpoint.isEmpty() && resources.directory().lastUse().isPresent()) {
            store.restartedWithoutCheckpoint();
        }
    }
}
