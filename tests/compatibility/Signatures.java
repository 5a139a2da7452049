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
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AnnotationNode;
import org.objectweb.asm.tree.ClassNode;

/**
 * Writes one jar per module with the signatures of the frozen types: no code, and no private or internal members. The same classes always
 * give the same bytes.
 *
 * <p>Arguments: frozen-api.txt, a compiled checkout, the output directory.
 */
final class Signatures {

    private static final int VISIBLE = Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED;
    private static final LocalDateTime ENTRY_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

    public static void main(String[] args) throws IOException {
        Map<String, Map<String, byte[]>> modules = new TreeMap<>();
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
                listed.add(file);
                packages.add(file.getParent());
                if (isVisible(type, classes)) {
                    stubs.put(type.name + ".class", stub(type));
                }
            }
        }
        for (var module : modules.entrySet()) {
            Path jar = Path.of(args[2], "tagbahn-" + Path.of(module.getKey()).getFileName() + ".jar");
            write(jar, module.getValue());
            System.out.println(jar.getFileName() + ": " + module.getValue().size() + " types");
        }
        for (Path directory : packages) {
            printUnlisted(directory, listed);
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

    private static byte[] stub(ClassNode type) {
        type.fields.removeIf(field -> (field.access & VISIBLE) == 0 || isInternal(field.invisibleAnnotations));
        type.methods.removeIf(method -> (method.access & VISIBLE) == 0 || isInternal(method.invisibleAnnotations));
        type.innerClasses.removeIf(nested -> !nested.name.equals(type.name));
        type.nestMembers = null;
        type.recordComponents = null;
        ClassWriter writer = new ClassWriter(0);
        type.accept(writer);
        return writer.toByteArray();
    }

    private static boolean isInternal(List<AnnotationNode> annotations) {
        return annotations != null
                && annotations.stream().anyMatch(each -> each.desc.equals("Lio/tagbahn/annotation/Internal;"));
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
