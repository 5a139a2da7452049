// SPDX-License-Identifier: Apache-2.0
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.ClassNode;

/**
 * Writes one jar per module with the signatures of the frozen types: no code, no private members. The same classes always
 * give the same bytes. Also writes records.txt with the components of the frozen records, which japicmp does not compare.
 *
 * <p>Arguments: frozen-api.txt, a compiled checkout, the output directory.
 */
final class Signatures {

    // Almost all public types of this module and of this package are internal, so they are not reported.
    private static final String SERVER = "registry-server";
    private static final String RPC = "io.tagbahn.rpc.";

    // Recorded bytes guard the messages between nodes, so the baseline of their types stays as it is.
    private static final String PEER = "io/tagbahn/thrift/peer/";

    private static final int VISIBLE = Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED;
    private static final LocalDateTime ENTRY_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

    public static void main(String[] args) throws IOException {
        Map<String, Map<String, byte[]>> modules = new TreeMap<>();
        Set<String> records = new TreeSet<>();
        Set<Path> listed = new HashSet<>();
        Set<Path> packages = new TreeSet<>();
        for (String line : Files.readAllLines(Path.of(args[0]))) {
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            String[] words = line.split("\\s+");
            Path classes = Path.of(args[1], words[0], "target", "classes");
            Map<String, byte[]> stubs = modules.computeIfAbsent(words[0], module -> new TreeMap<>());
            for (Path file : classFiles(classes, words[1])) {
                ClassNode type = read(file);
                if (type.name.startsWith(PEER)) {
                    continue;
                }
                listed.add(file);
                if (!words[0].equals(SERVER) && !words[1].startsWith(RPC)) {
                    packages.add(file.getParent());
                }
                if (isVisible(type, classes)) {
                    boolean nameOnly = line.endsWith(" name-only");
                    if (!nameOnly && type.superName.equals("java/lang/Record")) {
                        records.add(words[0] + " " + type.name.replace('/', '.') + components(type));
                    }
                    stubs.put(type.name + ".class", stub(type, nameOnly));
                }
            }
        }
        for (var module : modules.entrySet()) {
            Path jar = Path.of(args[2], "tagbahn-" + Path.of(module.getKey()).getFileName() + ".jar");
            if (Files.exists(jar)) {
                keepPeerTypes(jar, module.getValue());
            }
            write(jar, module.getValue());
            System.out.println(jar.getFileName() + ": " + module.getValue().size() + " types");
        }
        Files.writeString(Path.of(args[2], "records.txt"), String.join("\n", records) + "\n");
        for (Path directory : packages) {
            printUnlisted(directory, listed);
        }
    }

    /** Returns the names of a record's components, each after a space. */
    private static String components(ClassNode type) {
        return type.recordComponents == null
                ? ""
                : type.recordComponents.stream().map(each -> " " + each.name).collect(Collectors.joining());
    }

    private static void keepPeerTypes(Path jar, Map<String, byte[]> stubs) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(jar))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.getName().startsWith(PEER)) {
                    stubs.put(entry.getName(), zip.readAllBytes());
                }
            }
        }
    }

    private static void printUnlisted(Path directory, Set<Path> listed) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.sorted().toList()) {
                if (file.getFileName().toString().matches("\\w+\\.class") && !listed.contains(file)) {
                    ClassNode type = read(file);
                    if ((type.access & VISIBLE) != 0) {
                        System.out.println("public, but not released: " + type.name.replace('/', '.'));
                    }
                }
            }
        }
    }

    /** The files of a class and its nested classes. */
    private static List<Path> classFiles(Path classes, String className) throws IOException {
        int dot = className.lastIndexOf('.');
        String simpleName = className.substring(dot + 1);
        String fileName = Pattern.quote(simpleName) + "(\\$.+)?\\.class";
        try (Stream<Path> files = Files.list(classes.resolve(className.substring(0, dot).replace('.', '/')))) {
            List<Path> found = files.filter(file -> file.getFileName().toString().matches(fileName))
                    .toList();
            if (found.isEmpty()) {
                throw new IOException("no class in " + classes + " is named " + className);
            }
            return found;
        }
    }

    /** A nested class is visible only if the classes around it are. */
    private static boolean isVisible(ClassNode type, Path classes) throws IOException {
        for (var nested : type.innerClasses) {
            if (nested.name.equals(type.name)) {
                return (nested.access & VISIBLE) != 0
                        && nested.outerName != null
                        && isVisible(read(classes.resolve(nested.outerName + ".class")), classes);
            }
        }
        return (type.access & VISIBLE) != 0;
    }

    private static ClassNode read(Path file) throws IOException {
        ClassNode type = new ClassNode();
        new ClassReader(Files.readAllBytes(file)).accept(type, ClassReader.SKIP_CODE | ClassReader.SKIP_DEBUG);
        return type;
    }

    private static byte[] stub(ClassNode type, boolean nameOnly) {
        type.fields.removeIf(field -> nameOnly || (field.access & VISIBLE) == 0);
        type.methods.removeIf(method -> nameOnly || (method.access & VISIBLE) == 0);
        type.innerClasses.removeIf(nested -> !nested.name.equals(type.name));
        type.nestMembers = null;
        type.recordComponents = null;
        ClassWriter writer = new ClassWriter(0);
        type.accept(writer);
        return writer.toByteArray();
    }

    private static void write(Path jar, Map<String, byte[]> stubs) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
            for (var stub : stubs.entrySet()) {
                ZipEntry entry = new ZipEntry(stub.getKey());
                entry.setTimeLocal(ENTRY_TIME);
                zip.putNextEntry(entry);
                zip.write(stub.getValue());
            }
        }
    }
}
