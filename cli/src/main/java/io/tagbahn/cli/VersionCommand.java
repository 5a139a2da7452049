// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import com.google.gson.JsonObject;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.server.node.Build;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Mixin;

/** {@code tagbahn version}. */
@Command(name = "version", description = "Print this command's version. 'tagbahn members' shows those of the nodes.")
final class VersionCommand implements Callable<Integer> {

    /** The output of {@code --version}. */
    static final class Text implements IVersionProvider {

        @Override
        public String[] getVersion() {
            return new String[] {line()};
        }
    }

    private final Environment environment;

    @Mixin
    private JsonOption json = new JsonOption();

    VersionCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        if (json.isEnabled()) {
            JsonObject document = new JsonObject();
            document.addProperty("version", version());
            document.addProperty("commit", Build.commit().orElse(null));
            environment.out().json(document);
        } else {
            environment.out().line(line());
        }
        return ExitCode.DONE;
    }

    private static String line() {
        return "tagbahn " + version()
                + Build.commit().map(id -> " (commit " + id + ")").orElse("");
    }

    private static String version() {
        return Objects.requireNonNullElse(Tagbahn.class.getPackage().getImplementationVersion(), "(not packaged)");
    }
}
