// SPDX-License-Identifier: Apache-2.0

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Writes the files of the Python and Node.js packages that have their source elsewhere in the checkout: the Thrift code
 * and the licence. They are committed, so that pip and npm can build the packages without a JDK.
 *
 * <p>Usage, from the root of a checkout that has been built since the IDL last changed: {@code java
 * clients/Generate.java [--check]}. With {@code --check}, it changes nothing, and fails if a file is out of date.
 */
public final class Generate {

    private static final Path COMPILED = Path.of("thrift/target/clients");
    private static final Path PYTHON = Path.of("clients/python");
    private static final Path NODE = Path.of("clients/node");

    /** Replaces the matches of a regular expression in the compiler's JavaScript. */
    private record Repair(String regex, String replacement) {}

    private static final List<Repair> JAVASCRIPT_REPAIRS = List.of(
            // Jest cannot load uuid, which is an ES module. The code never calls it, but Thrift's main module loads it too.
            new Repair("const (Int64|uuid) = require.*\n", ""),
            new Repair(
                    "const thrift = require\\('thrift'\\);\nconst Thrift = thrift.Thrift;",
                    "const Thrift = require('thrift/lib/nodejs/lib/thrift/thrift.js');"),
            // The keys of a map are users' text, which may be `__proto__` or `hasOwnProperty`.
            new Repair(
                    "([\\w.]+)\\[(key\\d+)] = (val\\d+);",
                    "Object.defineProperty($1, $2, { value: $3, configurable: true, enumerable: true, writable: true });"),
            new Repair("([\\w.]+)\\.hasOwnProperty\\((kiter\\d+)\\)", "Object.hasOwn($1, $2)"),
            new Repair("Thrift\\.copyMap\\(([\\w.]+), \\[null]\\)", "{ ...$1 }"));

    private Generate() {}

    public static void main(String[] args) throws IOException {
        boolean check = List.of(args).equals(List.of("--check"));
        if ((!check && args.length > 0) || !Files.isDirectory(COMPILED)) {
            System.err.println("usage, from the root of a built checkout: java clients/Generate.java [--check]");
            System.exit(2);
        }
        List<Path> outdated = new ArrayList<>();
        for (Map.Entry<Path, String> file : files().entrySet()) {
            Path path = file.getKey();
            if (!Files.exists(path) || !Files.readString(path).equals(file.getValue())) {
                outdated.add(path);
                if (!check) {
                    Files.createDirectories(path.getParent());
                    Files.writeString(path, file.getValue());
                }
            }
        }
        if (check && !outdated.isEmpty()) {
            System.err.println("These files are out of date: " + outdated);
            System.err.println("Run: ./mvnw -q compile -pl thrift -am && java clients/Generate.java");
            System.exit(1);
        }
    }

    private static Map<Path, String> files() throws IOException {
        Map<Path, String> files = new TreeMap<>();
        for (String name : List.of("LICENSE", "NOTICE")) {
            files.put(PYTHON.resolve(name), Files.readString(Path.of(name)));
            files.put(NODE.resolve(name), Files.readString(Path.of(name)));
        }
        // The package tagbahn has a hand-written __init__.py.
        compiled("python/tagbahn", "{ttypes,constants,Discovery}.py")
                .forEach((name, code) -> files.put(PYTHON.resolve("tagbahn").resolve(name), code));
        compiled("python/tagbahn_registry", "*.py")
                .forEach((name, code) -> files.put(PYTHON.resolve("tagbahn_registry").resolve(name), code));
        compiled("node", "*.js")
                .forEach((name, code) -> files.put(NODE.resolve("generated").resolve(name), repaired(code)));
        return files;
    }

    private static Map<Path, String> compiled(String directory, String glob) throws IOException {
        Map<Path, String> files = new TreeMap<>();
        try (var matches = Files.newDirectoryStream(COMPILED.resolve(directory), glob)) {
            for (Path file : matches) {
                files.put(file.getFileName(), Files.readString(file).replace("\r\n", "\n"));
            }
        }
        return files;
    }

    private static String repaired(String javascript) {
        String code = javascript;
        for (Repair repair : JAVASCRIPT_REPAIRS) {
            code = code.replaceAll(repair.regex(), repair.replacement());
        }
        return "// @ts-nocheck\n" + code;
    }
}
