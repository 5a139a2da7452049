// SPDX-License-Identifier: Apache-2.0
import java.io.File;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodHandles.Lookup;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.MultiANewArrayInsnNode;
import org.objectweb.asm.tree.TypeInsnNode;

/**
 * Resolves every reference of the client's classes against several versions of its libraries. The JVM resolves a reference only
 * when it first executes it, so a test finds only the broken references on its own path.
 *
 * <p>Arguments: the class path to check, and then the name and the class path of each version, oldest first.
 */
public final class Links {

    /** The relocated libraries do not use Jena, and they refer to optional dependencies of their own. */
    private static final String RELOCATED = "/shaded/";

    private final String version;
    private final ClassLoader loader;
    private final Set<String> problems = new TreeSet<>();
    private final Set<String> overridingMethods = new TreeSet<>();

    private Links(String version, String classPath) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path entry : entries(classPath)) {
            urls.add(entry.toUri().toURL());
        }
        this.version = version;
        this.loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    public static void main(String[] arguments) throws IOException {
        List<ClassNode> classes = new ArrayList<>();
        for (Path entry : entries(arguments[0])) {
            try (FileSystem jar = Files.isDirectory(entry) ? null : FileSystems.newFileSystem(entry)) {
                classes.addAll(readClasses(jar == null ? entry : jar.getPath("/")));
            }
        }
        List<Links> versions = new ArrayList<>();
        for (int i = 1; i < arguments.length; i += 2) {
            Links links = new Links(arguments[i], arguments[0] + File.pathSeparator + arguments[i + 1]);
            classes.forEach(links::check);
            versions.add(links);
        }
        for (Links links : versions) {
            links.compareOverrides(versions.getFirst());
            System.out.printf("%s: %d classes, problems: %d%n", links.version, classes.size(), links.problems.size());
            links.problems.forEach(problem -> System.out.println("  " + problem));
        }
        System.exit(versions.stream().allMatch(links -> links.problems.isEmpty()) ? 0 : 1);
    }

    private static List<Path> entries(String classPath) {
        return Stream.of(classPath.split(File.pathSeparator + "+")).map(Path::of).toList();
    }

    private static List<ClassNode> readClasses(Path root) throws IOException {
        List<ClassNode> classes = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root.resolve("io/tagbahn"))) {
            for (Path file : files.toList()) {
                String name = root.relativize(file).toString();
                if (name.endsWith(".class") && !name.contains(RELOCATED)) {
                    ClassNode code = new ClassNode();
                    new ClassReader(Files.readAllBytes(file)).accept(code, ClassReader.SKIP_DEBUG);
                    classes.add(code);
                }
            }
        }
        if (classes.isEmpty()) {
            throw new IOException(root.toUri() + " has no classes");
        }
        return classes;
    }

    private void check(ClassNode code) {
        try {
            Class<?> type = load(code.name);
            // Reflection also makes the JVM verify the class, and load the types of its members.
            type.getDeclaredFields();
            type.getDeclaredConstructors();
            checkInheritance(type);
            Lookup caller = MethodHandles.privateLookupIn(type, MethodHandles.lookup());
            code.methods.forEach(method -> checkInstructions(caller, method));
        } catch (ReflectiveOperationException | LinkageError e) {
            problems.add(code.name + ": " + e);
        }
    }

    private void checkInheritance(Class<?> type) {
        List<Method> methods = hierarchy(type)
                .flatMap(owner -> Stream.of(owner.getDeclaredMethods()))
                .filter(method -> (method.getModifiers() & (Modifier.STATIC | Modifier.PRIVATE)) == 0)
                .toList();
        for (Method method : methods) {
            Stream<Method> others = methods.stream().filter(other -> !other.equals(method) && haveSameSignature(method, other));
            if (method.getDeclaringClass() == type) {
                others.findAny().ifPresent(overridden -> overridingMethods.add(method.toString()));
            } else if (!Modifier.isAbstract(type.getModifiers()) && isAbstract(method) && others.allMatch(Links::isAbstract)) {
                problems.add(type.getName() + " does not implement " + method);
            }
        }
    }

    private static Stream<Class<?>> hierarchy(Class<?> type) {
        Stream<Class<?>> parents = Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
        return Stream.concat(Stream.of(type), parents.flatMap(Links::hierarchy));
    }

    private static boolean isAbstract(Method method) {
        return Modifier.isAbstract(method.getModifiers());
    }

    private static boolean haveSameSignature(Method one, Method other) {
        return one.getName().equals(other.getName()) && Type.getType(one).equals(Type.getType(other));
    }

    /** If a library changes the signature of a method, an override of it still links, but is never called. */
    private void compareOverrides(Links oldest) {
        oldest.overridingMethods.stream()
                .filter(method -> !overridingMethods.contains(method))
                .forEach(method -> problems.add(method + " overrides a method only in " + oldest.version));
    }

    private void checkInstructions(Lookup caller, MethodNode method) {
        for (AbstractInsnNode instruction : method.instructions) {
            try {
                resolve(caller, instruction);
            } catch (ReflectiveOperationException | LinkageError | TypeNotPresentException e) {
                problems.add(caller.lookupClass().getName() + "." + method.name + ": " + e);
            }
        }
    }

    /** Resolves what an instruction or a constant refers to. */
    private void resolve(Lookup caller, Object reference) throws ReflectiveOperationException {
        switch (reference) {
            case MethodInsnNode call -> resolveMember(caller, new Handle(kindOf(call), call.owner, call.name, call.desc, call.itf));
            case FieldInsnNode field -> resolveMember(caller, new Handle(kindOf(field), field.owner, field.name, field.desc, false));
            case Handle member -> resolveMember(caller, member);
            case TypeInsnNode type -> caller.accessClass(load(type.desc));
            case MultiANewArrayInsnNode array -> caller.accessClass(load(array.desc));
            case LdcInsnNode constant -> resolve(caller, constant.cst);
            case Type type when type.getSort() == Type.METHOD -> methodType(type.getDescriptor());
            case Type type -> caller.accessClass(load(type.getInternalName()));
            case InvokeDynamicInsnNode site -> {
                Class<?> result = methodType(site.desc).returnType();
                if (site.bsm.getOwner().equals("java/lang/invoke/LambdaMetafactory")) {
                    result.getMethod(site.name, methodType(site.bsmArgs[0].toString()).parameterArray());
                }
                for (Object argument : site.bsmArgs) {
                    resolve(caller, argument);
                }
            }
            default -> {}
        }
    }

    private static int kindOf(AbstractInsnNode instruction) {
        return switch (instruction.getOpcode()) {
            case Opcodes.GETFIELD, Opcodes.PUTFIELD -> Opcodes.H_GETFIELD;
            case Opcodes.GETSTATIC, Opcodes.PUTSTATIC -> Opcodes.H_GETSTATIC;
            case Opcodes.INVOKESTATIC -> Opcodes.H_INVOKESTATIC;
            default -> Opcodes.H_INVOKEVIRTUAL;
        };
    }

    private void resolveMember(Lookup caller, Handle member) throws ReflectiveOperationException {
        Class<?> owner = load(member.getOwner());
        String name = member.getName();
        if (owner.getClassLoader() != loader) {
            return; // The compiler has checked the JDK's members, and a lookup refuses those that are caller-sensitive.
        }
        if (member.getTag() == Opcodes.H_GETFIELD) {
            caller.findGetter(owner, name, methodType("()" + member.getDesc()).returnType());
        } else if (member.getTag() == Opcodes.H_GETSTATIC) {
            caller.findStaticGetter(owner, name, methodType("()" + member.getDesc()).returnType());
        } else if (owner.isInterface() != member.isInterface()) {
            throw new IncompatibleClassChangeError(owner.getName() + " has changed between a class and an interface");
        } else if (name.equals("<init>")) {
            resolveConstructor(caller, owner, methodType(member.getDesc()));
        } else if (member.getTag() == Opcodes.H_INVOKESTATIC) {
            caller.findStatic(owner, name, methodType(member.getDesc()));
        } else {
            caller.findVirtual(owner, name, methodType(member.getDesc()));
        }
    }

    private static void resolveConstructor(Lookup caller, Class<?> owner, MethodType type) throws ReflectiveOperationException {
        int modifiers = owner.getDeclaredConstructor(type.parameterArray()).getModifiers();
        // A lookup applies the rules of "new", but super() may also call a protected constructor.
        if (!Modifier.isProtected(modifiers) || caller.lookupClass().getSuperclass() != owner) {
            caller.findConstructor(owner, type);
        }
    }

    private MethodType methodType(String descriptor) {
        return MethodType.fromMethodDescriptorString(descriptor, loader);
    }

    private Class<?> load(String internalName) throws ClassNotFoundException {
        return Class.forName(internalName.replace('/', '.'), /* initialize= */ false, loader);
    }
}
