// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import com.google.gson.JsonObject;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.node.config.ClusterSettings;
import io.tagbahn.server.node.config.NodeSettings;
import io.tagbahn.server.security.KeyFolder;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code tagbahn keys}.
 *
 * <p>Certificates come from the JDK's {@code keytool}; Bouncy Castle would add 10 MB for a rarely used command. The CA
 * key stays with the operator in a PKCS #12 store, and nodes read PEM files.
 *
 * <p>Rotation takes three steps (trust the new keys, use them, drop the old ones) because nodes switch at different
 * times. An interrupted step is simply repeated.
 */
@Command(
        name = "keys",
        description = {
            "Create and rotate the keys that secure traffic between nodes.",
            "",
            "init creates shared keys in DIR/every-node or, with --node, separate keys in "
                    + "DIR/nodes/ID. It also creates DIR/authority; keep that off the nodes.",
            "add creates keys for another node.",
            "rotate replaces all keys in three steps, one per run, and prints what to distribute "
                    + "before the next. Nodes reload changed files within seconds."
        },
        footer = {
            "",
            "Examples:",
            "  tagbahn keys init keys",
            "  tagbahn serve --listen 127.0.0.1:21300 --keys keys/every-node",
            "  tagbahn keys rotate keys"
        })
public final class KeysCommand implements Callable<Integer> {

    public enum Action {
        INIT,
        ADD,
        ROTATE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final Environment environment;

    @Parameters(index = "0", paramLabel = "init|add|rotate", description = "Choose the action.")
    private @Nullable Action action;

    @Parameters(index = "1", paramLabel = "DIR", description = "Keep the keys in this directory.")
    private @Nullable Path folder;

    @Option(
            names = "--node",
            paramLabel = "ID",
            description = "Issue a separate certificate for this node. Repeatable. "
                    + "Default: one certificate for all nodes.")
    private List<String> nodes = new ArrayList<>();

    @Option(
            names = "--cluster",
            paramLabel = "NAME",
            description = "Set the cluster name (cluster.name); only with init. Default: tagbahn.")
    private @Nullable String cluster;

    @Mixin
    private JsonOption json = new JsonOption();

    public KeysCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        Action what = action;
        Path keys = folder;
        if (what == null || keys == null) {
            throw new UsageError("missing arguments; expected init|add|rotate DIR");
        }
        for (String node : nodes) {
            NodeSettings.ID.parse(node); // fail now rather than when the node starts
        }
        if (cluster != null && what != Action.INIT) {
            throw new UsageError("--cluster is only valid with 'keys init'");
        }
        try {
            switch (what) {
                case INIT -> init(keys);
                case ADD -> add(open(keys));
                case ROTATE -> rotate(open(keys));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("keys in " + keys + ": " + Causes.describe(e), e);
        }
        return ExitCode.DONE;
    }

    private void init(Path keys) throws IOException {
        String name = cluster == null ? NodeConfig.defaults().cluster().name() : cluster;
        ClusterSettings.NAME.parse(name);
        try {
            print(KeyFolder.create(keys, name, nodes, new SecureRandom()).nodeFolders(), OptionalInt.empty());
        } catch (FileAlreadyExistsException e) {
            throw new UsageError(keys + " already contains keys; run 'tagbahn keys rotate' to replace them");
        }
    }

    private void add(KeyFolder keys) throws IOException {
        List<Path> added = new ArrayList<>();
        if (nodes.isEmpty()) {
            added.add(keys.add(Optional.empty()));
        }
        for (String node : nodes) {
            added.add(keys.add(Optional.of(node)));
        }
        print(added, OptionalInt.empty());
    }

    private void rotate(KeyFolder keys) throws IOException {
        if (!nodes.isEmpty()) {
            throw new UsageError("rotate replaces the keys of all nodes together; omit --node");
        }
        KeyFolder.Step done = keys.rotate();
        int step = switch (done) {
            case ADDED -> 1;
            case SWITCHED -> 2;
            case AT_REST -> 3;
        };
        print(keys.nodeFolders(), OptionalInt.of(step));
        environment.printStatus(
                switch (done) {
                    case ADDED ->
                        "step 1 of 3: nodes will trust the new keys and still use the old ones. "
                                + "Copy these files to all nodes, then run this again";
                    case SWITCHED ->
                        "step 2 of 3: nodes will use the new keys and still trust the old ones. "
                                + "Copy these files to all nodes, then run this again";
                    case AT_REST ->
                        "step 3 of 3: nodes will trust only the new keys. Copy these files to all nodes to finish";
                });
    }

    private void print(List<Path> directories, OptionalInt rotationStep) {
        List<String> paths = directories.stream().map(Path::toString).toList();
        if (json.isEnabled()) {
            JsonObject result = new JsonObject();
            result.add("directories", JsonOutput.strings(paths));
            rotationStep.ifPresent(step -> result.addProperty("step", step));
            environment.out().json(result);
        } else {
            paths.forEach(environment.out()::line);
        }
    }

    private static KeyFolder open(Path keys) throws IOException {
        try {
            return KeyFolder.open(keys, new SecureRandom());
        } catch (NoSuchFileException e) {
            throw new UsageError(keys + " contains no keys; run 'tagbahn keys init " + keys + "' to create them");
        }
    }

    /** Opens a key directory, or creates one with keys shared by all nodes. */
    static KeyFolder openOrCreate(Path keys) {
        try {
            return Files.exists(keys)
                    ? open(keys)
                    : KeyFolder.create(keys, NodeConfig.defaults().cluster().name(), List.of(), new SecureRandom());
        } catch (IOException e) {
            throw new UncheckedIOException("keys in " + keys + ": " + Causes.describe(e), e);
        }
    }
}
