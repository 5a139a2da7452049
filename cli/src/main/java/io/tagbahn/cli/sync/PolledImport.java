// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.sync;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.Failure;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.importer.Change;
import io.tagbahn.importer.Entry;
import io.tagbahn.importer.Origin;
import io.tagbahn.importer.Reconciler;
import io.tagbahn.importer.Reconciler.Deletions;
import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.ServiceName;
import io.tagbahn.net.ReloadedFiles;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Imports a Consul or Eureka, by reading all of it in each round. */
final class PolledImport {

    private final Environment environment;
    private final ImportOptions options;
    private final ImportOutput output;
    private final ReloadedFiles<SourceClient> client;
    private final PersistentCopies copies;
    private final Origin origin;
    private long deleteFromNanos;

    private PolledImport(Environment environment, ImportOptions options, ImportOutput output, RegistryClient registry) {
        this.environment = environment;
        this.options = options;
        this.output = output;
        this.client = new ReloadedFiles<>(
                "the source's credentials and CA",
                options.sourceFiles(),
                current -> connect(),
                environment::printWarning);
        this.copies = new PersistentCopies(registry);
        this.origin = new Origin(options.name().orElse(client.current().base()), Set.of());
        this.deleteFromNanos = environment.nanos().getAsLong();
    }

    /** Returns the exit code. */
    static int run(Environment environment, ImportOptions options, RegistryClient registry, ImportOutput output) {
        PolledImport polled = new PolledImport(environment, options, output, registry);
        if (!options.follow) {
            return polled.importOnce(true) ? ExitCode.DONE : ExitCode.USAGE;
        }
        environment.stop().onReload(polled.client::invalidate);
        polled.follow();
        return ExitCode.DONE;
    }

    private SourceClient connect() {
        return new SourceClient(
                options.product,
                options.address(),
                options.credentials(environment),
                options.authorities(),
                environment.stop(),
                output.status().progress(),
                environment::printWarning);
    }

    /** Only an error that looks like a mistake in the options ends this, and only until a round has succeeded. */
    private void follow() {
        boolean succeeded = false;
        boolean summarize = true;
        do {
            try {
                importOnce(summarize);
                if (!succeeded) {
                    output.printReady(copyCount());
                }
                succeeded = true;
                summarize = false;
            } catch (RegistryException | UsageError e) {
                Failure failure = Failure.of(e);
                if (!succeeded && failure.exitCode() == ExitCode.USAGE) {
                    throw e;
                }
                if (!environment.stop().isRaised()) {
                    output.warn(Set.of(failure.message() + " (keeping the copies and retrying)"));
                }
                output.status().failed();
                summarize = true;
            }
        } while (!environment.stop().await(options.interval()));
    }

    /** Returns true if the copies now match the source. */
    private boolean importOnce(boolean summarize) {
        client.refresh();
        ImportSource source;
        try {
            source = ImportSource.read(client.current());
        } catch (RegistryException | UsageError e) {
            suspendDeletions();
            throw e;
        }
        long contactNanos = environment.nanos().getAsLong();
        // A Eureka that has restarted, and a Consul that does not accept the token, list nothing and report no error.
        boolean empty = source.instances().isEmpty() && source.unreadable().isEmpty() && !options.allowEmpty;
        boolean filtered = source.isFiltered() && !options.allowFiltered;
        if (empty || filtered) {
            suspendDeletions();
        }
        Map<InstanceId, String> refused = reconcile(
                source,
                !empty && !filtered && contactNanos - deleteFromNanos >= 0 ? Deletions.ALLOWED : Deletions.SUSPENDED);

        Set<String> warnings = new LinkedHashSet<>();
        source.skipped().forEach(entry -> warnings.add("skipped " + entry));
        refused.forEach((id, reason) -> warnings.add("skipped " + id + ": " + reason));
        if (filtered) {
            warnings.add("Consul's ACLs hide some services or instances from this token, so no copy is deleted;"
                    + " use a token that may read all services and nodes, or pass --allow-filtered");
        }
        if (source.mayBeFiltered() && !options.allowFiltered && output.count(Change.KEPT) > 0) {
            warnings.add(
                    "Consul's ACLs may hide services from an import without a token, so the copies of missing services"
                            + " are kept; pass a token with --credentials-file, or --allow-filtered to delete them");
        }
        if (copies.lacksOverrides()) {
            warnings.add("status overrides and maintenance are not copied, so they end when an instance registers here;"
                    + " use a token with the scope operate");
        }
        if (empty) {
            warnings.add("the source lists no instance to copy; check its credentials"
                    + (output.count(Change.KEPT) > 0 ? ", or pass --allow-empty to delete the earlier copies" : ""));
        }
        output.warn(warnings);
        int skipped = source.skipped().size() + refused.size();
        if (summarize || Stream.of(Change.values()).anyMatch(change -> change.isWrite() && output.count(change) > 0)) {
            output.printSummary(skipped);
        }
        output.status().confirmed(contactNanos, copyCount(), skipped);
        return skipped == 0 && output.count(Change.KEPT) == 0;
    }

    /** Persistent copies have no heartbeats that would reveal a change, so each round starts by reading them. */
    private Map<InstanceId, String> reconcile(ImportSource source, Deletions deletions) {
        Collection<Entry> originals = source.instances().values();
        if (originals.stream()
                .anyMatch(entry -> entry.metadata(ImportMetadata.SOURCE).equals(Optional.of(origin.name())))) {
            throw new UsageError("the source lists the copies of this import, so its URL leads to this registry");
        }
        output.resetCounts();
        Reconciler reconciler = new Reconciler(options.dryRun ? copies.dryRun() : copies, origin, (id, change) -> {
            output.status().changed(change);
            output.changed(id.toString(), change);
        });
        originals.forEach(reconciler::put);
        source.unreadable().forEach(reconciler::keep);
        if (source.mayBeFiltered() && !options.allowFiltered) {
            // Many clusters let anonymous callers read everything, so the instances of a visible service are still
            // followed.
            Set<ServiceName> visible = originals.stream()
                    .map(entry -> entry.instance().serviceName())
                    .collect(Collectors.toSet());
            reconciler.spare(copy -> !visible.contains(copy.instance().serviceName()));
        }
        reconciler.settle(deletions);
        return reconciler.skipped();
    }

    private int copyCount() {
        return Stream.of(Change.CREATED, Change.UPDATED, Change.UNCHANGED, Change.KEPT)
                .mapToInt(output::count)
                .sum();
    }

    private void suspendDeletions() {
        deleteFromNanos = environment.nanos().getAsLong() + options.grace().toNanos();
    }
}
