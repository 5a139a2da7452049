// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.junit;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Loads the node and its libraries from the jars that are nested in this one. The node and the application share only the
 * JDK and SLF4J, so their versions cannot conflict, and frameworks do not configure themselves for the node's libraries.
 */
final class NodeLibraries extends URLClassLoader {

    private static final String INDEX = "META-INF/tagbahn-node/index";
    private static final ClassLoader APPLICATION = NodeLibraries.class.getClassLoader();

    private static @Nullable NodeLibraries shared;

    static {
        registerAsParallelCapable();
    }

    private NodeLibraries(List<URL> jars) {
        super("tagbahn-node", jars.toArray(URL[]::new), getPlatformClassLoader());
    }

    /** Returns the loader that all nodes share, so that only the first node of a JVM has to load its classes. */
    static synchronized NodeLibraries shared() {
        if (shared == null) {
            try {
                shared = new NodeLibraries(extractJars());
            } catch (IOException e) {
                throw new UncheckedIOException("cannot copy the node's jars to the temporary directory", e);
            }
        }
        return shared;
    }

    private static List<URL> extractJars() throws IOException {
        String index;
        try (InputStream in = open(INDEX)) {
            index = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
        Path directory = Files.createTempDirectory("tagbahn-node-jars");
        directory.toFile().deleteOnExit();
        List<URL> jars = new ArrayList<>();
        for (String resource : index.strip().split(",", -1)) {
            Path jar = directory.resolve(resource.substring(resource.lastIndexOf('/') + 1));
            jar.toFile().deleteOnExit();
            try (InputStream in = open(resource)) {
                Files.copy(in, jar);
            }
            jars.add(jar.toUri().toURL());
        }
        return jars;
    }

    private static InputStream open(String resource) {
        InputStream in = APPLICATION.getResourceAsStream(resource);
        if (in == null) {
            throw new IllegalStateException(
                    resource + " is not on the class path; build tagbahn-junit with Maven's package phase");
        }
        return in;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        return name.startsWith("org.slf4j.") ? APPLICATION.loadClass(name) : super.findClass(name);
    }
}
