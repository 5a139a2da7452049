// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.tagbahn.client.RegistryClient;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs both client artifacts in applications that have older versions of their libraries. */
class OlderLibrariesIT {

    @RegisterExtension
    static final TagbahnExtension tagbahn = new TagbahnExtension();

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({
        "netty-common netty-buffer netty-transport, Netty 4.2",
        "netty-common, Netty 4.2",
        "netty-buffer, Netty 4.2",
        "netty-transport, Netty 4.2",
        "libthrift, libthrift 0.23"
    })
    void plainClientNamesTheConflict(String older, String needed) {
        assertThatIllegalStateException()
                .isThrownBy(() -> run("tagbahn-registry-client", older.split(" ", -1)))
                .withMessageContainingAll(needed, "io.tagbahn:tagbahn-client");
    }

    @Test
    void shadedClientWorks() throws Exception {
        assertThat(run("tagbahn-client", "netty-common", "netty-buffer", "netty-transport", "libthrift"))
                .isEqualTo("10.0.0.5:8080");
    }

    /** Runs {@link Application} on this class path, with one client and with older jars in place of the given ones. */
    private static String run(String client, String... older) throws Exception {
        List<Path> paths = new ArrayList<>();
        Stream.of(older).forEach(name -> paths.add(Path.of("target", "older-libraries", name + ".jar")));
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            String artifact = Path.of(entry).getFileName().toString().replaceFirst("-\\d.*", "");
            boolean isOtherClient = artifact.matches("tagbahn-.*client") && !artifact.equals(client);
            if (!isOtherClient && !List.of(older).contains(artifact)) {
                paths.add(Path.of(entry));
            }
        }
        List<URL> urls = new ArrayList<>();
        for (Path path : paths) {
            assertThat(path).exists();
            urls.add(path.toUri().toURL());
        }
        try (URLClassLoader loader =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            @SuppressWarnings("unchecked")
            Function<String, String> application =
                    (Function<String, String>) loader.loadClass(Application.class.getName())
                            .getConstructor()
                            .newInstance();
            return application.apply(tagbahn.address());
        }
    }

    /** Registers an instance with the given registry, and returns the address that a lookup finds. */
    public static final class Application implements Function<String, String> {
        @Override
        public String apply(String address) {
            try (RegistryClient registry = RegistryClient.connect(address)) {
                registry.register("cards", "10.0.0.5:8080");
                return registry.discover("cards").instances().get(0).address().toString();
            }
        }
    }
}
