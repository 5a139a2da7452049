// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.limits;

import java.io.IOException;
import java.lang.reflect.Field;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.List;
import java.util.Optional;
import org.apache.jena.atlas.lib.CacheFactory;
import org.apache.jena.http.HttpEnv;
import org.apache.jena.riot.RIOT;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sys.JenaSystem;
import org.slf4j.LoggerFactory;

/** Initializes Apache Jena on first use, which takes most of a second. This class itself loads without Jena. */
public final class Jena {

    private static final String SUPPORTED = "Apache Jena 6.0 to 6.4";

    /** Why Jena cannot be used, if that shows without initializing it. */
    private static final Optional<Throwable> DEFECT = probe();

    private Jena() {}

    /**
     * Checks that a supported Jena is on the class path, without initializing it.
     *
     * @throws IllegalStateException if there is none; the message names the dependency and the versions
     */
    public static void require() {
        if (DEFECT.isPresent()) {
            throw unusable(DEFECT.get());
        }
    }

    /** Returns the error for a Jena that is missing, or lacks a class or member that this code needs. */
    public static IllegalStateException unusable(Throwable cause) {
        String remedy = cause instanceof ClassNotFoundException
                ? ": add the dependency org.apache.jena:jena-arq, or remove its exclusion from the Tagbahn dependency"
                : ", but the one on the class path does not fit (" + cause
                        + "); choose such a version of org.apache.jena:jena-arq";
        return new IllegalStateException(
                "reading ontologies and inference in the client need " + SUPPORTED + remedy, cause);
    }

    /**
     * Initializes Jena, and changes none of its settings. Later calls do nothing.
     *
     * @throws IllegalStateException if Jena is not on the class path
     */
    public static void start() {
        require();
        Initialized.ensure();
    }

    /**
     * Initializes Jena and makes its default HTTP client reject every request in this process. This is a node's second
     * line of defence; parsing fetches nothing either way. It also turns off ARQ's cache of values. Only nodes and
     * routers call it, because a library must not change the settings of an application's Jena.
     */
    public static void startOffline() {
        start();
        Offline.ensure();
        Uncached.ensure();
    }

    /**
     * Looks for a class of jena-arq and a method that it has had since 6.0, because version numbers do not survive
     * repackaging.
     */
    private static Optional<Throwable> probe() {
        ClassLoader loader = Jena.class.getClassLoader();
        try {
            Class.forName("org.apache.jena.sparql.function.FunctionRegistry", false, loader)
                    .getMethod("getFunctionFactory", String.class);
            return Optional.empty();
        } catch (ReflectiveOperationException | LinkageError e) {
            return Optional.of(e);
        }
    }

    private static final class Initialized {

        static {
            JenaSystem.init();
            RIOT.init();
        }

        static void ensure() {}
    }

    /**
     * ARQ keeps 10,000 values for the whole process, however long they are, so queries with long strings could fill the
     * heap. It has no setting for that cache.
     */
    private static final class Uncached {

        static {
            try {
                Field cache = NodeValue.class.getDeclaredField("nodeValueCache");
                cache.setAccessible(true);
                cache.set(null, CacheFactory.createNullCache());
            } catch (ReflectiveOperationException e) {
                LoggerFactory.getLogger(Jena.class).warn("cannot turn off Jena's cache of values: {}", e.toString());
            }
        }

        static void ensure() {}
    }

    /** Rejects every request before it connects. */
    private static final class Offline extends ProxySelector {

        static {
            HttpEnv.setDftHttpClient(
                    HttpClient.newBuilder().proxy(new Offline()).build());
        }

        static void ensure() {}

        @Override
        public List<Proxy> select(URI uri) {
            throw new IllegalArgumentException("nothing is fetched: " + uri);
        }

        @Override
        public void connectFailed(URI uri, SocketAddress address, IOException e) {
            throw new IllegalStateException("no connection is ever made", e);
        }
    }
}
