import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import javassist.bytecode.AccessFlag;
import javassist.bytecode.AttributeInfo;
import javassist.bytecode.ClassFile;
import javassist.bytecode.ConstPool;
import javassist.bytecode.ExceptionsAttribute;
import javassist.bytecode.FieldInfo;
import javassist.bytecode.InnerClassesAttribute;
import javassist.bytecode.MethodInfo;
import javassist.bytecode.SignatureAttribute;

/**
 * Checks that a jar is binary and source compatible with the released API: {@code SIGNATURES TYPES JAR LIBRARY...}. If it is, the
 * TYPES, which are separated by blanks, enter the record with the members that they have now. Nothing else becomes API.
 *
 * <p>japicmp compares two jars, and a clone need not have the released commit. So the release is recorded as text, from which this
 * program makes classes without code. A line is {@code kind name flags type generic-signature others}: the type is the superclass
 * or the descriptor, the others are the interfaces or the exceptions, and "-" stands for none.
 */
public final class CheckApi {
    private static final Map<String, Integer> FLAGS = new TreeMap<>(Map.of(
            "public", AccessFlag.PUBLIC, "protected", AccessFlag.PROTECTED, "static", AccessFlag.STATIC, "final", AccessFlag.FINAL,
            "abstract", AccessFlag.ABSTRACT, "interface", AccessFlag.INTERFACE, "enum", AccessFlag.ENUM,
            "varargs", AccessFlag.VARARGS, "synthetic", AccessFlag.SYNTHETIC, "bridge", AccessFlag.BRIDGE));
    private static final int VISIBLE = AccessFlag.PUBLIC | AccessFlag.PROTECTED;
    private static final String NONE = "-";

    public static void main(String[] args) throws IOException {
        Path signatures = Path.of(args[0]);
        List<String> admitted = Stream.of(args[1].split(" ")).filter(name -> !name.isEmpty()).toList();
        List<String> released = Files.readAllLines(signatures);
        Map<String, List<String>> recorded = byType(released);
        List<String> current = signaturesOf(Path.of(args[2]), name -> recorded.containsKey(name) || admitted.contains(name));
        List<String> breaks = breaks(released, current, List.of(args).subList(2, args.length));
        breaks.forEach(line -> System.err.println("[ERROR] API break: " + line));
        if (!breaks.isEmpty()) {
            System.exit(1);
        }
        Map<String, List<String>> offered = byType(current);
        for (String name : admitted) {
            if (!offered.containsKey(name)) {
                System.err.println("Invalid type: " + name + " (expected the binary name of a public type, with its enclosing type in the API)");
                System.exit(2);
            }
            recorded.put(name, offered.get(name));
        }
        if (!admitted.isEmpty()) {
            Files.write(signatures, recorded.values().stream().flatMap(List::stream).toList());
        }
    }

    private static Map<String, List<String>> byType(List<String> lines) {
        Map<String, List<String>> types = new TreeMap<>();
        List<String> own = new ArrayList<>();
        for (String line : lines) {
            if (line.startsWith("class ")) {
                own = types.computeIfAbsent(line.split(" ")[1], name -> new ArrayList<>());
            }
            own.add(line);
        }
        return types;
    }

    private static List<String> breaks(List<String> released, List<String> current, List<String> classPath) throws IOException {
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.getClassPathEntries().addAll(classPath);
        // A public method inherited from a package-private class is a synthetic method of the public class.
        options.setIncludeSynthetic(true);
        List<String> breaks = new ArrayList<>();
        for (JApiClass type : new JarArchiveComparator(options).compare(stubs(released), stubs(current))) {
            if (type.getOldClass().isEmpty()) {
                continue;
            }
            String name = type.getFullyQualifiedName();
            add(breaks, name, type);
            if (type.getNewClass().isPresent()) {
                add(breaks, name, type.getSuperclass());
                type.getInterfaces().forEach(face -> add(breaks, name + " " + face.getFullyQualifiedName(), face));
                type.getFields().forEach(field -> add(breaks, name + "." + field.getName(), field));
                Stream.<JApiBehavior>concat(type.getConstructors().stream(), type.getMethods().stream())
                        .forEach(method -> add(breaks, name + "." + method.getName() + parameters(method), method));
            }
        }
        return breaks;
    }

    private static void add(List<String> breaks, String name, JApiCompatibility element) {
        element.getCompatibilityChanges().stream()
                .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
                .forEach(change -> breaks.add(name + ": " + change.getType()));
    }

    private static String parameters(JApiBehavior method) {
        return method.getParameters().stream().map(each -> each.getType()).collect(Collectors.joining(", ", "(", ")"));
    }

    private static List<String> signaturesOf(Path jar, Predicate<String> isApi) throws IOException {
        Map<String, ClassFile> classes = new TreeMap<>();
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (entry.getName().endsWith(".class") && isApi.test(entry.getName().replace(".class", "").replace('/', '.'))) {
                    ClassFile type = new ClassFile(new DataInputStream(zip.getInputStream(entry)));
                    classes.put(type.getName(), type);
                }
            }
        }
        List<String> lines = new ArrayList<>();
        for (ClassFile type : classes.values()) {
            if (isVisible(type, classes)) {
                lines.add(line("class", type.getName(), flags(type), type.getSuperclass(), type.getAttributes(), type.getInterfaces()));
                Stream<String> fields = type.getFields().stream()
                        .filter(field -> (field.getAccessFlags() & VISIBLE) != 0)
                        .map(field -> line(" field", field.getName(), field.getAccessFlags(), field.getDescriptor(), field.getAttributes()));
                Stream<String> methods = type.getMethods().stream()
                        .filter(method -> (method.getAccessFlags() & VISIBLE) != 0)
                        .map(CheckApi::line);
                Stream.concat(fields, methods).sorted().forEach(lines::add);
            }
        }
        return lines;
    }

    private static boolean isVisible(ClassFile type, Map<String, ClassFile> classes) {
        int dollar = type.getName().lastIndexOf('$');
        ClassFile outer = dollar < 0 ? null : classes.get(type.getName().substring(0, dollar));
        return (flags(type) & VISIBLE) != 0 && (dollar < 0 || (outer != null && isVisible(outer, classes)));
    }

    private static int flags(ClassFile type) {
        return type.getInnerAccessFlags() < 0 ? type.getAccessFlags() : type.getInnerAccessFlags();
    }

    private static String line(MethodInfo method) {
        ExceptionsAttribute thrown = method.getExceptionsAttribute();
        String[] exceptions = thrown == null ? new String[0] : thrown.getExceptions();
        return line(" method", method.getName(), method.getAccessFlags(), method.getDescriptor(), method.getAttributes(), exceptions);
    }

    private static String line(String kind, String name, int flags, String type, List<AttributeInfo> attributes, String... others) {
        String words = FLAGS.keySet().stream().filter(word -> (flags & FLAGS.get(word)) != 0).collect(Collectors.joining(","));
        String generic = attributes.stream()
                .filter(SignatureAttribute.class::isInstance)
                .map(attribute -> ((SignatureAttribute) attribute).getSignature())
                .findAny()
                .orElse(NONE);
        return String.join(" ", kind, name, words, type, generic, others.length == 0 ? NONE : String.join(",", others));
    }

    /** Returns a temporary jar of classes that have these signatures and no code. */
    private static JApiCmpArchive stubs(List<String> lines) throws IOException {
        List<ClassFile> classes = new ArrayList<>();
        for (String line : lines) {
            String[] words = line.strip().split(" ");
            int flags = Stream.of(words[2].split(",")).mapToInt(FLAGS::get).sum();
            String[] others = words[5].equals(NONE) ? new String[0] : words[5].split(",");
            if (words[0].equals("class")) {
                classes.add(stub(words[1], flags, words[3], others));
            }
            ClassFile type = classes.get(classes.size() - 1);
            ConstPool pool = type.getConstPool();
            Set<AttributeInfo> generic = words[4].equals(NONE) ? Set.of() : Set.of(new SignatureAttribute(pool, words[4]));
            switch (words[0]) {
                case "class" -> generic.forEach(type::addAttribute);
                case "field" -> {
                    FieldInfo field = new FieldInfo(pool, words[1], words[3]);
                    field.setAccessFlags(flags);
                    generic.forEach(field::addAttribute);
                    type.addField2(field);
                }
                default -> {
                    MethodInfo method = new MethodInfo(pool, words[1], words[3]);
                    method.setAccessFlags(flags);
                    generic.forEach(method::addAttribute);
                    if (others.length > 0) {
                        ExceptionsAttribute thrown = new ExceptionsAttribute(pool);
                        thrown.setExceptions(others);
                        method.setExceptionsAttribute(thrown);
                    }
                    type.addMethod2(method);
                }
            }
        }
        Path jar = Files.createTempFile("api", ".jar");
        jar.toFile().deleteOnExit();
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
            for (ClassFile type : classes) {
                zip.putNextEntry(new ZipEntry(type.getName().replace('.', '/') + ".class"));
                type.write(new DataOutputStream(zip));
            }
        }
        return new JApiCmpArchive(jar.toFile(), "0");
    }

    private static ClassFile stub(String name, int flags, String superclass, String[] interfaces) {
        ClassFile type = new ClassFile((flags & AccessFlag.INTERFACE) != 0, name, superclass);
        type.setAccessFlags(flags & ~AccessFlag.STATIC);
        type.setInterfaces(interfaces);
        int dollar = name.lastIndexOf('$');
        if (dollar >= 0) {
            InnerClassesAttribute nested = new InnerClassesAttribute(type.getConstPool());
            nested.append(name, name.substring(0, dollar), name.substring(dollar + 1), flags);
            type.addAttribute(nested);
        }
        return type;
    }
}
