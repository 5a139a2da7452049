// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.console;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Lists an option, or all options of a mixin class, under a heading in {@code --help}. Options without it come first.
 * Unlike picocli's argument groups, it does not affect parsing.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.FIELD})
public @interface HelpGroup {

    Section value();

    /** The headings, in the order in which they are printed. */
    enum Section {
        MAIN("Options"),
        INSTANCE("Instance details"),
        HEALTH("Health check"),
        ROUTING("Routing"),
        PROXY_TLS("TLS for routed calls"),
        CLUSTER("Cluster"),
        LIMITS("Token limits"),
        QUERY("Several terms"),
        TERMS("Prefixes"),
        OUTPUT("Output"),
        CONNECTION("Connection"),
        SECURITY("Token and TLS"),
        GENERAL("General"),
        INFERENCE("Inference in the client, as in the thesis"),
        TCHANNEL("TChannel, for clients of Hyperbahn");

        private final String heading;

        Section(String heading) {
            this.heading = heading;
        }

        public String heading() {
            return heading;
        }
    }
}
