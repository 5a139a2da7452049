// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import java.lang.management.ManagementFactory;
import java.util.List;

/**
 * The cache from which the nodes of cold runs load their classes. The launcher gives {@code tagbahn bench} the same one as
 * {@code tagbahn serve}.
 *
 * @param jvmArguments the option that names the cache, if there is one
 */
public record NodeCache(List<String> jvmArguments) {

    private static final String AOT = "-XX:AOTCache=";
    private static final String CLASS_ARCHIVE = "-XX:SharedArchiveFile=";

    public NodeCache {
        jvmArguments = List.copyOf(jvmArguments);
    }

    /** Returns the cache that this JVM was started with. */
    public static NodeCache own() {
        return new NodeCache(ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(argument -> argument.startsWith(AOT) || argument.startsWith(CLASS_ARCHIVE))
                .toList());
    }

    String description() {
        if (jvmArguments.isEmpty()) {
            return "no cache";
        }
        return jvmArguments.getFirst().startsWith(AOT) ? "the AOT cache" : "the class archive, without an AOT cache";
    }
}
