// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.junit;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Runs a real node in the test's JVM, on free loopback ports, and connects a client to it.
 *
 * <pre>{@code
 * @RegisterExtension
 * static final TagbahnExtension tagbahn = new TagbahnExtension().withTaxonomy(Path.of("shop.yaml"));
 *
 * @Test
 * void findsAPayment() {
 *     tagbahn.client().register("cards", "127.0.0.1:9001");
 *     assertEquals(1, tagbahn.client().semanticDiscover("payment").instances().size());
 * }
 * }</pre>
 *
 * <p>In a static field, or with {@code @ExtendWith} on the class, the tests of the class share one node. In a static field
 * of a base class, the node runs until the last test has ended, so an application that a framework caches between classes
 * stays connected. In an instance field, each test gets a new node. A test can also declare parameters of the types
 * {@code TagbahnExtension} and {@link RegistryClient}.
 *
 * <p>After each test on a shared node, the extension starts the node if it is stopped, and closes the registrations that the
 * test made through {@link #client()}. It also removes new persistent registrations and overrides from the client's
 * namespace. What {@code @BeforeAll} adds lasts until the end of the class. Taxonomies and other clients' leases remain.
 *
 * <p>So that tests pass on a busy machine, the client's calls have a minute, and the node tolerates long queues and stalls.
 * Quotas still apply. To test timeouts or load shedding, use {@link #withClient}, or set {@code admission.mode} to
 * {@code enforce}: any {@code admission} setting restores the defaults of the others.
 *
 * <p>The node has its own class loader, so it does not depend on the application's libraries. It logs through the
 * application's SLF4J. Thread-safe.
 */
public final class TagbahnExtension
        implements BeforeAllCallback,
                BeforeEachCallback,
                AfterEachCallback,
                AfterAllCallback,
                ParameterResolver,
                AutoCloseable {

    private final Map<String, String> settings;
    private final List<Path> taxonomies;
    private final UnaryOperator<RegistryClientConfig> clientConfig;

    /** The classes and tests that are running, by their unique ids. */
    private final Map<String, Baseline> running = new HashMap<>();
    /** The listen addresses of the previous node, which the next one takes again. */
    private Map<String, String> addresses = Map.of();

    private @Nullable TestRegistry registry;
    /** The unique id of the class or test whose end closes the registry. */
    private @Nullable String owner;

    /** Creates an extension whose node has the default settings and no taxonomy. */
    public TagbahnExtension() {
        this(Map.of(), List.of(), UnaryOperator.identity());
    }

    private TagbahnExtension(
            Map<String, String> settings, List<Path> taxonomies, UnaryOperator<RegistryClientConfig> clientConfig) {
        this.settings = settings;
        this.taxonomies = taxonomies;
        this.clientConfig = clientConfig;
    }

    /** Returns a copy that also uploads this YAML taxonomy or RDF ontology. Files are uploaded in the order given. */
    public TagbahnExtension withTaxonomy(Path file) {
        return new TagbahnExtension(
                settings, Stream.concat(taxonomies.stream(), Stream.of(file)).toList(), clientConfig);
    }

    /**
     * Returns a copy with a setting of the node, such as {@code lease.min}. The node checks it when it starts.
     *
     * @throws IllegalArgumentException for {@code node.listen}, {@code http.listen} and {@code node.data-dir}
     */
    public TagbahnExtension withSetting(String key, String value) {
        if (TestRegistry.RESERVED_SETTINGS.contains(key)) {
            throw new IllegalArgumentException(key + " cannot be set: the extension chooses free ports and a temporary"
                    + " directory; use address() and httpUri() to reach the node");
        }
        Map<String, String> newSettings = new HashMap<>(settings);
        newSettings.put(key, value);
        return new TagbahnExtension(Map.copyOf(newSettings), taxonomies, clientConfig);
    }

    /** Returns a copy that also applies this change to the configuration of its {@link #client()}. */
    public TagbahnExtension withClient(UnaryOperator<RegistryClientConfig> change) {
        return new TagbahnExtension(settings, taxonomies, config -> change.apply(clientConfig.apply(config)));
    }

    /** Returns the connected client, which the extension closes. It stays the same when the node restarts. */
    public synchronized RegistryClient client() {
        return registry().client();
    }

    /** Returns the node's {@code HOST:PORT} for the application's own client. It stays the same when the node restarts. */
    public synchronized String address() {
        return registry().address();
    }

    /** Returns the root of the node's HTTP API and console. It stays the same when the node restarts. */
    public synchronized URI httpUri() {
        return URI.create("http://" + registry().httpAddress() + "/");
    }

    /**
     * Starts the node unless it is running, and waits until {@link #client()} can reach it. JUnit calls this for you. Call
     * it after {@link #stop}, or if a framework needs the address before JUnit's callbacks run.
     *
     * @throws IllegalStateException if a setting or a taxonomy is invalid, or the node is not ready within a minute
     */
    public synchronized void start() {
        if (registry == null) {
            registry = new TestRegistry(settings, addresses, taxonomies, clientConfig);
            addresses = registry.addresses();
        } else {
            registry.start();
        }
    }

    /**
     * Stops the node, as in an outage. It keeps what is on disk, such as taxonomies and persistent registrations, and
     * forgets its leases. Clients register those again after the next start.
     */
    public synchronized void stop() {
        registry().stop();
    }

    /** {@linkplain #stop Stops} the node and {@linkplain #start starts} it again. */
    public synchronized void restart() {
        stop();
        start();
    }

    /** Closes the client, stops the node and deletes its data. JUnit calls this for you. Idempotent. */
    @Override
    public synchronized void close() {
        TestRegistry open = registry;
        registry = null;
        owner = null;
        running.clear();
        if (open != null) {
            open.close();
        }
    }

    private TestRegistry registry() {
        if (registry == null) {
            throw new IllegalStateException("the node has not been started: put the extension in a field with"
                    + " @RegisterExtension, or call start() first");
        }
        return registry;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        enter(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        enter(context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        leave(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        leave(context);
    }

    private synchronized void enter(ExtensionContext context) {
        if (owner == null) {
            ExtensionContext scope = isInherited(context.getRequiredTestClass()) ? context.getRoot() : context;
            owner = scope.getUniqueId();
            if (scope.getParent().isEmpty()) {
                scope.getStore(ExtensionContext.Namespace.create(this)).put(new Object(), new EndOfRun(this));
            }
        }
        start();
        running.put(context.getUniqueId(), Baseline.of(client()));
    }

    /** Returns whether a base class of the test holds this extension in a static field. */
    private boolean isInherited(Class<?> testClass) {
        Class<?> base = testClass.getSuperclass();
        return base != null
                && AnnotationSupport.findAnnotatedFieldValues(base, RegisterExtension.class)
                        .contains(this);
    }

    private synchronized void leave(ExtensionContext context) {
        String id = context.getUniqueId();
        Baseline baseline = running.remove(id);
        if (id.equals(owner)) {
            close();
        } else if (baseline != null && running.keySet().stream().allMatch(other -> id.startsWith(other + "/"))) {
            // Only the enclosing classes are running. A test that runs in parallel would lose its registrations.
            start();
            baseline.restore(client());
        }
    }

    /** JUnit closes the values in its store. Before version 5.13, it does so only for a {@code CloseableResource}. */
    @SuppressWarnings("deprecation")
    private record EndOfRun(TagbahnExtension extension)
            implements AutoCloseable, ExtensionContext.Store.CloseableResource {
        @Override
        public void close() {
            extension.close();
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == TagbahnExtension.class || type == RegistryClient.class;
    }

    @Override
    public synchronized Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        if (registry == null) {
            // With Lifecycle.PER_CLASS, JUnit calls the constructor before any callback.
            start();
        }
        return parameter.getParameter().getType() == RegistryClient.class ? client() : this;
    }
}
