// SPDX-License-Identifier: Apache-2.0

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Builds the wheel and the npm package with the files that pip and npm would pack. It needs only a JDK, so that every
 * build of the distribution contains both. The same input gives the same bytes.
 *
 * <p>Usage: {@code java Build.java CHECKOUT VERSION OUTPUT-DIRECTORY}
 */
public final class Build {

    /** The keys of pyproject.toml, and their names in the wheel's METADATA. */
    private static final Map<String, String> METADATA_FIELDS = Map.of(
            "description", "Summary",
            "license", "License",
            "classifiers", "Classifier",
            "requires-python", "Requires-Python",
            "dependencies", "Requires-Dist");

    private static final List<String> LICENCE_FILES = List.of("LICENSE", "NOTICE");
    private static final LocalDateTime FILE_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);
    private static final int TAR_BLOCK_BYTES = 512;
    private static final int TAR_NAME_BYTES_MAX = 100;
    private static final String WHEEL = """
            Wheel-Version: 1.0
            Generator: tagbahn
            Root-Is-Purelib: true
            Tag: py3-none-any
            """;

    private Build() {}

    public static void main(String[] args) throws IOException, NoSuchAlgorithmException {
        if (args.length != 3) {
            System.err.println("usage: java Build.java CHECKOUT VERSION OUTPUT-DIRECTORY");
            System.exit(2);
        }
        Path checkout = Path.of(args[0]);
        Path output = Files.createDirectories(Path.of(args[2]));
        String pythonVersion = args[1].replace("-SNAPSHOT", ".dev0");
        zip(wheelFiles(checkout, pythonVersion), output.resolve("tagbahn-" + pythonVersion + "-py3-none-any.whl"));
        tar(npmFiles(checkout, args[1]), output.resolve("tagbahn-" + args[1] + ".tgz"));
    }

    /** Lays the files out as Python's binary distribution format (PEP 427) prescribes. */
    private static Map<String, byte[]> wheelFiles(Path checkout, String version)
            throws IOException, NoSuchAlgorithmException {
        Path sources = checkout.resolve("clients/python");
        String info = "tagbahn-" + version + ".dist-info/";
        Map<String, byte[]> files = new TreeMap<>();
        for (String name : List.of("tagbahn", "tagbahn_registry")) {
            add(files, name + "/", sources.resolve(name), "*.{py,pyi,typed}");
        }
        for (String name : LICENCE_FILES) {
            add(files, info, sources, name);
        }
        files.put(info + "METADATA", metadata(sources, version).getBytes(UTF_8));
        files.put(info + "WHEEL", WHEEL.getBytes(UTF_8));

        StringBuilder record = new StringBuilder();
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(file.getValue());
            String encoded = Base64.getUrlEncoder().withoutPadding().encodeToString(hash);
            record.append(file.getKey() + ",sha256=" + encoded + "," + file.getValue().length + "\n");
        }
        files.put(info + "RECORD", (record + info + "RECORD,,\n").getBytes(UTF_8));
        return files;
    }

    /** Translates pyproject.toml to core metadata. It reads only strings, and lists of strings that fit on one line. */
    private static String metadata(Path sources, String version) throws IOException {
        String project = Files.readString(sources.resolve("pyproject.toml"));
        StringBuilder metadata = new StringBuilder("Metadata-Version: 2.1\nName: tagbahn\nVersion: " + version + "\n");
        for (Map.Entry<String, String> field : new TreeMap<>(METADATA_FIELDS).entrySet()) {
            Matcher line = Pattern.compile("(?m)^" + field.getKey() + " = (.*\"]?)$").matcher(project);
            if (!line.find()) {
                throw new IllegalArgumentException("pyproject.toml must set " + field.getKey() + " on one line");
            }
            Pattern.compile("\"([^\"]*)\"")
                    .matcher(line.group(1))
                    .results()
                    .forEach(value -> metadata.append(field.getValue() + ": " + value.group(1) + "\n"));
        }
        return metadata + "Description-Content-Type: text/markdown\n\n" + Files.readString(sources.resolve("README.md"));
    }

    private static Map<String, byte[]> npmFiles(Path checkout, String version) throws IOException {
        Path sources = checkout.resolve("clients/node");
        Map<String, byte[]> files = new TreeMap<>();
        add(files, "package/", sources, "{README.md,index.js,api.d.ts}");
        for (String name : List.of("lib", "generated")) {
            add(files, "package/" + name + "/", sources.resolve(name), "*.js");
        }
        for (String name : LICENCE_FILES) {
            add(files, "package/", sources, name);
        }
        String manifest = Files.readString(sources.resolve("package.json"))
                .replaceFirst("\"version\": \".*\"", "\"version\": \"" + version + "\"");
        files.put("package/package.json", manifest.getBytes(UTF_8));
        return files;
    }

    private static void add(Map<String, byte[]> files, String prefix, Path directory, String glob) throws IOException {
        try (var matches = Files.newDirectoryStream(directory, glob)) {
            for (Path file : matches) {
                files.put(prefix + file.getFileName(), Files.readAllBytes(file));
            }
        }
    }

    private static void zip(Map<String, byte[]> files, Path archive) throws IOException {
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(archive))) {
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                ZipEntry entry = new ZipEntry(file.getKey());
                entry.setTimeLocal(FILE_TIME);
                out.putNextEntry(entry);
                out.write(file.getValue());
            }
        }
    }

    private static void tar(Map<String, byte[]> files, Path archive) throws IOException {
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(archive))) {
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                out.write(tarHeader(file.getKey(), file.getValue().length));
                out.write(file.getValue());
                out.write(new byte[Math.floorMod(-file.getValue().length, TAR_BLOCK_BYTES)]);
            }
            out.write(new byte[2 * TAR_BLOCK_BYTES]);
        }
    }

    /** Returns the POSIX ustar header of a regular file. */
    private static byte[] tarHeader(String name, int size) {
        if (name.getBytes(UTF_8).length > TAR_NAME_BYTES_MAX) {
            throw new IllegalArgumentException(name + " is longer than " + TAR_NAME_BYTES_MAX + " bytes");
        }
        byte[] header = new byte[TAR_BLOCK_BYTES];
        put(header, 0, name);
        put(header, 100, "0000644"); // mode
        put(header, 108, "0000000"); // user
        put(header, 116, "0000000"); // group
        put(header, 124, "%011o".formatted(size));
        put(header, 136, "%011o".formatted(FILE_TIME.toEpochSecond(ZoneOffset.UTC)));
        put(header, 148, " ".repeat(8)); // the checksum counts as spaces
        put(header, 156, "0"); // a regular file
        put(header, 257, "ustar");
        put(header, 263, "00"); // the format's version
        int checksum = 0;
        for (byte each : header) {
            checksum += Byte.toUnsignedInt(each);
        }
        put(header, 148, "%06o\0".formatted(checksum));
        return header;
    }

    private static void put(byte[] header, int offset, String text) {
        byte[] bytes = text.getBytes(UTF_8);
        System.arraycopy(bytes, 0, header, offset, bytes.length);
    }
}
