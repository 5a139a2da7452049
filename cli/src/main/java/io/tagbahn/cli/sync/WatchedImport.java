// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.sync;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.cli.sync.ImportCommand.Product;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.internal.config.ClientVariables;
import io.tagbahn.importer.Change;
import io.tagbahn.importer.LeasedImport;
import io.tagbahn.importer.LeasedImport.Mode;
import io.tagbahn.importer.Source;
import io.tagbahn.importer.Staleness;
import io.tagbahn.importer.kubernetes.KubernetesSource;
import io.tagbahn.importer.remote.ClusterSource;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** Imports Kubernetes or another Tagbahn cluster. */
final class WatchedImport implements LeasedImport.Listener {

    /** Allows for a distant source, and for a first handshake that also loads the TLS classes. */
    private static final Duration SOURCE_TIMEOUT = Duration.ofSeconds(5);

    private final Environment environment;
    private final ImportOptions options;
    private final Optional<Namespace> into;
    private final ImportOutput output;
    private int exitCode = ExitCode.DONE;

    private WatchedImport(
            Environment environment, ImportOptions options, Optional<Namespace> into, ImportOutput output) {
        this.environment = environment;
        this.options = options;
        this.into = into;
        this.output = output;
    }

    /** Returns the exit code. */
    static int run(
            Environment environment,
            ImportOptions options,
            Optional<Namespace> into,
            RegistryClient registry,
            ImportOutput output)
            throws InterruptedException {
        WatchedImport watched = new WatchedImport(environment, options, into, output);
        if (options.product == Product.KUBERNETES) {
            watched.importKubernetes(registry);
        } else {
            watched.importCluster(registry);
        }
        return watched.exitCode;
    }

    private void importKubernetes(RegistryClient registry) throws InterruptedException {
        try (KubernetesSource source = new KubernetesSource(
                options.kubeconfig(),
                environment.variables(),
                options.sourceNamespaces(),
                into,
                options.interval(),
                environment::printWarning)) {
            if (options.follow) {
                environment.stop().onReload(source::reload);
            }
            copy(source, registry);
        }
    }

    private void importCluster(RegistryClient registry) throws InterruptedException {
        Namespace target = into.orElseThrow(() -> new UsageError("--from tagbahn requires --into NAMESPACE"));
        RegistryClientConfig config = sourceConfig();
        try (ClusterSource source = new ClusterSource(config, target, options.interval(), options.grace())) {
            copy(source, registry);
        }
    }

    /** Uses nothing of this registry's token and TLS options, so that its token never goes to the source. */
    private RegistryClientConfig sourceConfig() {
        RegistryClientConfig config = RegistryClientConfig.defaults()
                .withRegistries(ClientVariables.parseRegistries("SOURCE", options.address()));
        config = config.withCall(config.call().withReadTimeout(SOURCE_TIMEOUT))
                .withConnection(config.connection().withConnectTimeout(SOURCE_TIMEOUT));
        config = options.sourceNamespaces().stream()
                .findFirst()
                .map(config::withNamespace)
                .orElse(config);
        config = options.sourceToken(environment).map(config::withToken).orElse(config);
        return options.withSourceTls(config);
    }

    private void copy(Source source, RegistryClient registry) throws InterruptedException {
        Mode mode = options.follow ? Mode.FOLLOW : options.dryRun ? Mode.DRY_RUN : Mode.ONCE;
        new LeasedImport(
                        registry,
                        options.name(),
                        new Staleness(options.maxStale(), options.trust()),
                        mode,
                        output.status(),
                        this)
                .run(source, environment.stop()::isRaised);
        if (!options.follow) {
            environment.stop().check();
        }
    }

    @Override
    public void changed(Namespace namespace, InstanceId id, Change change) {
        output.changed(id.toString(), into.isPresent() ? Optional.empty() : Optional.of(namespace.toString()), change);
    }

    @Override
    public void warnings(Set<String> warnings) {
        output.warn(warnings);
    }

    @Override
    public void ready(int copies, int skipped) {
        output.printSummary(skipped);
        if (options.follow) {
            output.printReady(copies);
        } else {
            exitCode = skipped == 0 ? ExitCode.DONE : ExitCode.USAGE;
            if (!options.dryRun) {
                environment.printHint("the copies expire in " + UsageError.format(options.maxStale())
                        + "; pass --follow to keep them");
            }
        }
    }
}
