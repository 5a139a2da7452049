// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.annotation.Internal;
import java.io.IOException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.List;
import org.apache.jena.http.HttpEnv;
import org.apache.jena.riot.RIOT;
import org.apache.jena.sys.JenaSystem;

/**
 * Initializes Apache Jena on first use, which takes most of a second. This class itself loads without Jena.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know the tag @hidden
public final class Jena {

    /** One class each of jena-core and jena-arq. */
    private static final List<String> CLASSES = List.of("org.apache.jena.graph.Node", "org.apache.jena.riot.RIOT");

    private static final boolean PRESENT = CLASSES.stream().allMatch(Jena::isPresent);

    private Jena() {}

    /**
     * Checks that Jena is on the class path, without initializing it.
     *
     * @throws IllegalStateException if it is not; the message names the dependency
     */
    public static void require() {
        if (!PRESENT) {
            throw new IllegalStateException("reading ontologies and inference in the client need Apache Jena: add the"
                    + " dependency org.apache.jena:jena-arq, or remove its exclusion from the Tagbahn dependency");
        }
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
     * line of defence; parsing fetches nothing either way. A library must not call it.
     */
    public static void startOffline() {
        start();
        Offline.ensure();
    }

    private static boolean isPresent(String className) {
        try {
            Class.forName(className, false, Jena.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException | NoClassDefFoundError e) {
            return false;
        }
    }

    private static final class Initialized {

        static {
            JenaSystem.init();
            RIOT.init();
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
