// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.shading;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;

/** Inspects the packaged jar. OlderLibrariesIT, in tagbahn-junit, runs it against a node. */
class ShadedJarIT {

    @Test
    void everyClassButTheClientIsRelocated() throws IOException {
        assertThat(entries())
                .filteredOn(name -> name.endsWith(".class") && !name.startsWith("io/tagbahn/client/"))
                .allMatch(name -> name.startsWith("io/tagbahn/shaded/"));
    }

    @Test
    void jarHasTheClientItsLibrariesAndTheirNotice() throws IOException {
        assertThat(entries())
                .contains(
                        "io/tagbahn/client/RegistryClient.class",
                        "io/tagbahn/shaded/io/netty/channel/Channel.class",
                        "io/tagbahn/shaded/org/apache/thrift/TBase.class",
                        "META-INF/LICENSE",
                        "META-INF/NOTICE",
                        "META-INF/NOTICE-netty/NOTICE.txt",
                        "META-INF/NOTICE-netty/license/LICENSE.jctools.txt");
    }

    private static List<String> entries() throws IOException {
        try (ZipFile jar = new ZipFile(System.getProperty("shaded.jar"))) {
            return jar.stream().map(ZipEntry::getName).toList();
        }
    }
}
