// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.sync;

import io.tagbahn.cli.command.BindAddress;
import io.tagbahn.cli.command.NamespaceOption;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.cli.sync.ImportCommand.Product;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.TlsConfig;
import io.tagbahn.client.TokenSource;
import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.TextFile;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options of {@code tagbahn import} that describe the source and the copies. */
final class ImportOptions {

    private static final String CREDENTIALS = "TAGBAHN_IMPORT_CREDENTIALS";
    private static final int CREDENTIALS_BYTES_MAX = 64 << 10;
    private static final Duration INTERVAL_MIN = Duration.ofMillis(10);
    private static final Duration INTERVAL_DEFAULT = Duration.ofSeconds(5);
    private static final Duration WAIT_MAX = Duration.ofDays(1);
    private static final Duration STALE_MIN = Duration.ofSeconds(1);
    private static final Duration STALE_DEFAULT = Duration.ofMinutes(15);

    /** The source is contacted at least this often within {@code --max-stale}. */
    private static final int CONTACTS_MIN = 5;

    /** The source is contacted at least this often within {@code --trust-for}. */
    private static final int TRUSTED_CONTACTS_MIN = 4;

    @Mixin
    JsonOption json = new JsonOption();

    @Parameters(
            arity = "0..1",
            paramLabel = "SOURCE",
            description =
                    "The URL of a Consul agent or of Eureka, or a Tagbahn cluster's HOST:PORT addresses (comma-separated).")
    private @Nullable String address;

    @Option(
            names = "--from",
            required = true,
            paramLabel = "KIND",
            description = "Read this kind of source: consul, eureka, kubernetes or tagbahn.")
    Product product = Product.CONSUL;

    @Option(
            names = "--source-namespace",
            paramLabel = "NAME",
            description =
                    "Read this namespace of the source. Kubernetes: repeatable, default all. Tagbahn: default the token's only one, or 'default'.")
    private List<String> sourceNamespaces = new ArrayList<>();

    @Option(names = "--follow", description = "Keep the copies current until stopped.")
    boolean follow;

    @Option(
            names = "--max-stale",
            paramLabel = "DURATION",
            description = "Keep copies from Kubernetes or Tagbahn this long after the last contact. Default: 15m.")
    private @Nullable Duration maxStale;

    @Option(
            names = "--trust-for",
            paramLabel = "DURATION",
            description =
                    "Trust those copies this long after the last contact; then lookups use them only as a last resort. Default: 20s, or four intervals if that is longer.")
    private @Nullable Duration trust;

    @Option(names = "--interval", paramLabel = "DURATION", description = "Pause this long between polls. Default: 5s.")
    private @Nullable Duration interval;

    @Option(
            names = "--grace",
            paramLabel = "DURATION",
            description =
                    "Keep missing instances for this long after the source was down or empty, because it may be refilling."
                            + " Default: 90s for Eureka, 30s for Tagbahn, 0s for Consul.")
    private @Nullable Duration grace;

    @Option(
            names = "--allow-empty",
            description = "Delete the copies even if Consul or Eureka lists no instance at all.")
    boolean allowEmpty;

    @Option(
            names = "--allow-filtered",
            description =
                    "Delete copies even if Consul's ACLs hide some services or instances, or may do so because there is no token.")
    boolean allowFiltered;

    @Option(names = "--dry-run", description = "Print the changes without making them.")
    boolean dryRun;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description =
                    "Recognize this source's copies by this name, even if its address changes. Default: SOURCE, or a hash that identifies the Kubernetes cluster.")
    private @Nullable String name;

    @Option(
            names = "--admin",
            paramLabel = "HOST:PORT",
            description = "With --follow, serve /health and /metrics here. Default: off.")
    private @Nullable String admin;

    @Option(
            names = "--kubeconfig",
            paramLabel = "FILE",
            description = "Use the current context of this file. Default: the pod's service account.")
    private @Nullable Path kubeconfig;

    @Option(
            names = "--credentials-file",
            paramLabel = "FILE",
            description =
                    "Read the token for Consul or Tagbahn, or Eureka's USER:PASSWORD, from this file. Default: the value of "
                            + CREDENTIALS + ".")
    private @Nullable Path credentialsFile;

    @Option(
            names = "--source-tls",
            description =
                    "Use TLS with a Tagbahn source, and trust the public CAs. With --source-tls=false, send its token unencrypted even beyond loopback.")
    private @Nullable Boolean tls;

    @Option(
            names = "--source-ca",
            paramLabel = "FILE",
            description = "Trust the CAs in this PEM file for the source. Implies --source-tls.")
    private @Nullable Path authorities;

    @Option(
            names = "--source-cert",
            paramLabel = "FILE",
            description = "Present this PEM certificate to a Tagbahn source.")
    private @Nullable Path certificate;

    @Option(
            names = "--source-key",
            paramLabel = "FILE",
            description = "Use this unencrypted PEM key for --source-cert.")
    private @Nullable Path key;

    void check() {
        checkProduct();
        // The credentials of other products have no form by which an error could hide them.
        if (credentialsFile != null && !Files.exists(credentialsFile)) {
            throw new InvalidArgument(
                    "--credentials-file", "no such file; pass the name of a file, or set " + CREDENTIALS);
        }
        if (follow && dryRun) {
            throw new UsageError("--follow and --dry-run cannot be used together");
        }
        if (admin != null && !follow) {
            throw new UsageError("--admin requires --follow");
        }
        if ((certificate == null) != (key == null)) {
            throw new UsageError("--source-cert and --source-key must be given together");
        }
        checkRange("--max-stale", maxStale(), STALE_MIN, "1s");
        if (trust != null) {
            checkRange("--trust-for", trust, STALE_MIN, "1s");
        }
        checkRange("--interval", interval(), INTERVAL_MIN, "10ms");
        if (!product.isPolled() && interval().multipliedBy(CONTACTS_MIN).compareTo(maxStale()) > 0) {
            throw new InvalidArgument(
                    "--interval", "must be at most a fifth of --max-stale, got " + UsageError.format(interval()));
        }
        if (interval().multipliedBy(TRUSTED_CONTACTS_MIN).compareTo(trust()) > 0) {
            throw new InvalidArgument(
                    "--interval", "must be at most a quarter of --trust-for, got " + UsageError.format(interval()));
        }
        if (grace().compareTo(WAIT_MAX) > 0) {
            throw new InvalidArgument("--grace", "must be at most 1d, got " + UsageError.format(grace()));
        }
        if (name != null && name.isBlank()) {
            throw new InvalidArgument("--name", "must not be blank");
        }
        if (sourceNamespaces().size() > 1 && product == Product.TAGBAHN) {
            throw new InvalidArgument(
                    "--source-namespace", "can be given only once for Tagbahn; run one import for each");
        }
    }

    private void checkProduct() {
        if (address == null && product != Product.KUBERNETES) {
            throw new UsageError("missing the source's address, such as " + product.example());
        }
        allow("SOURCE", address != null, Product.CONSUL, Product.EUREKA, Product.TAGBAHN);
        allow("--credentials-file", credentialsFile != null, Product.CONSUL, Product.EUREKA, Product.TAGBAHN);
        allow("--source-ca", authorities != null, Product.CONSUL, Product.EUREKA, Product.TAGBAHN);
        allow("--grace", grace != null, Product.CONSUL, Product.EUREKA, Product.TAGBAHN);
        allow("--allow-empty", allowEmpty, Product.CONSUL, Product.EUREKA);
        allow("--allow-filtered", allowFiltered, Product.CONSUL, Product.EUREKA);
        allow("--source-namespace", !sourceNamespaces.isEmpty(), Product.KUBERNETES, Product.TAGBAHN);
        allow("--max-stale", maxStale != null, Product.KUBERNETES, Product.TAGBAHN);
        allow("--trust-for", trust != null, Product.KUBERNETES, Product.TAGBAHN);
        allow("--kubeconfig", kubeconfig != null, Product.KUBERNETES);
        allow("--source-tls", Boolean.TRUE.equals(tls), Product.TAGBAHN);
        allow("--source-cert", certificate != null, Product.TAGBAHN);
    }

    private void allow(String option, boolean isGiven, Product... products) {
        if (isGiven && !List.of(products).contains(product)) {
            throw new UsageError(
                    option + " cannot be used with --from " + product.name().toLowerCase(Locale.ROOT));
        }
    }

    private static void checkRange(String option, Duration value, Duration min, String minText) {
        if (value.compareTo(min) < 0 || value.compareTo(WAIT_MAX) > 0) {
            throw new InvalidArgument(
                    option, "must be between " + minText + " and 1d, got " + UsageError.format(value));
        }
    }

    String address() {
        return Objects.requireNonNull(address);
    }

    Set<String> sourceNamespaces() {
        return sourceNamespaces.stream()
                .map(each -> NamespaceOption.parse("--source-namespace", each).name())
                .collect(Collectors.toSet());
    }

    Duration maxStale() {
        return maxStale != null ? maxStale : STALE_DEFAULT;
    }

    Duration trust() {
        return trust != null
                ? trust
                : Collections.max(
                        List.of(ImportMetadata.TRUST_DEFAULT, interval().multipliedBy(TRUSTED_CONTACTS_MIN)));
    }

    Duration interval() {
        Duration trusted = Objects.requireNonNullElse(trust, ImportMetadata.TRUST_DEFAULT);
        return interval != null
                ? interval
                : Collections.min(List.of(
                        INTERVAL_DEFAULT, maxStale().dividedBy(CONTACTS_MIN), trusted.dividedBy(TRUSTED_CONTACTS_MIN)));
    }

    Duration grace() {
        return grace != null
                ? grace
                : switch (product) {
                    case EUREKA -> Duration.ofSeconds(90);
                    case TAGBAHN -> Duration.ofSeconds(30);
                    case CONSUL, KUBERNETES -> Duration.ZERO;
                };
    }

    Optional<String> name() {
        return Optional.ofNullable(name);
    }

    Optional<InetSocketAddress> admin() {
        return Optional.ofNullable(admin).map(text -> BindAddress.parse("--admin", text));
    }

    Optional<Path> kubeconfig() {
        return Optional.ofNullable(kubeconfig);
    }

    Optional<Path> authorities() {
        return Optional.ofNullable(authorities);
    }

    RegistryClientConfig withSourceTls(RegistryClientConfig config) {
        if (authorities != null || certificate != null) {
            return config.withTls(
                    new TlsConfig(authorities(), Optional.ofNullable(certificate), Optional.ofNullable(key)));
        }
        return tls == null ? config : config.withTls(tls);
    }

    /** A token in a file can be replaced while the import runs. */
    Optional<TokenSource> sourceToken(Environment environment) {
        return credentialsFile != null
                ? Optional.of(TokenSource.file(credentialsFile))
                : credentials(environment).map(TokenSource::of);
    }

    Optional<String> credentials(Environment environment) {
        try {
            return credentialsFile == null
                    ? environment.variable(CREDENTIALS)
                    : Optional.of(TextFile.read(credentialsFile, CREDENTIALS_BYTES_MAX)
                            .onlyValue("credential"));
        } catch (BadTextFile e) {
            throw new InvalidArgument(e.location(), e.reason());
        }
    }

    /** Returns the files with the credentials and the CA of the source. */
    List<Path> sourceFiles() {
        return Stream.concat(Stream.ofNullable(credentialsFile), authorities().stream())
                .toList();
    }
}
