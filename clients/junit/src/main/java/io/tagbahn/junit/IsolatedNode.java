// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.junit;

import io.tagbahn.model.Iri;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** A running node. Its classes come from {@link NodeLibraries}, so they are called by reflection, with the JDK's types. */
final class IsolatedNode implements AutoCloseable {

    private final Object node;

    private IsolatedNode(Object node) {
        this.node = node;
    }

    static IsolatedNode start(Map<String, String> settings) {
        return new IsolatedNode(isolated(libraries -> {
            Class<?> configType = libraries.loadClass("io.tagbahn.server.node.NodeConfig");
            Object config = configType.getMethod("parse", Map.class).invoke(null, settings);
            Method start = libraries
                    .loadClass("io.tagbahn.server.node.Node")
                    .getDeclaredMethod("startPatient", configType, Duration.class);
            start.setAccessible(true);
            return start.invoke(null, config, Patience.TIMEOUT);
        }));
    }

    /** Returns the IRI that a taxonomy or an RDF document declares. The application may lack the parsers for this. */
    static Iri iriOf(Path file) {
        return isolated(libraries -> {
            Class<?> readerType = libraries.loadClass("io.tagbahn.semantics.OntologyReader");
            Object reader = readerType.getConstructor().newInstance();
            Optional<?> taxonomyIri = (Optional<?>)
                    readerType.getMethod("taxonomyIri", Path.class).invoke(reader, file);
            Object iri = taxonomyIri.isPresent()
                    ? taxonomyIri.get()
                    : call(call(readerType.getMethod("read", Path.class).invoke(reader, file), "ontology"), "iri");
            return new Iri((String) call(iri, "value"));
        });
    }

    InetSocketAddress address() {
        return isolated(libraries -> (InetSocketAddress) call(node, "address"));
    }

    Optional<InetSocketAddress> httpAddress() {
        return isolated(libraries -> ((Optional<?>) call(node, "httpAddress")).map(InetSocketAddress.class::cast));
    }

    @Override
    public void close() {
        isolated(libraries -> call(node, "close"));
    }

    private static Object call(Object target, String method) throws ReflectiveOperationException {
        return target.getClass().getMethod(method).invoke(target);
    }

    /** Sets the context class loader, which the node's threads inherit and which its libraries search for services. */
    private static <T> T isolated(Action<T> action) {
        NodeLibraries libraries = NodeLibraries.shared();
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        thread.setContextClassLoader(libraries);
        try {
            return action.run(libraries);
        } catch (InvocationTargetException e) {
            // A test could not catch the cause by its type, which belongs to the other class loader.
            throw new IllegalStateException(e.getTargetException().getMessage(), e.getTargetException());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the nested node does not match this version of tagbahn-junit", e);
        } finally {
            thread.setContextClassLoader(previous);
        }
    }

    @FunctionalInterface
    private interface Action<T> {
        T run(ClassLoader libraries) throws ReflectiveOperationException;
    }
}
