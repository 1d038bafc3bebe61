import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;

/**
 * {@code RaiseClassVersion JAR PACKAGE DIRECTORY}: copies the classes of a library as those of Java
 * 8, with the same instructions and with stack maps. The JVM's start-up cache takes none without.
 */
final class RaiseClassVersion {
    private static final ClassFileVersion VERSION =
            ClassFileVersion.of(ClassFile.JAVA_8_VERSION, 0);

    /** Stack maps are computed for code that is written anew. */
    private static final ClassTransform RAISE =
            ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)
                    .andThen((copy, part) ->
                            copy.with(part instanceof ClassFileVersion ? VERSION : part));

    private RaiseClassVersion() {}

    public static void main(String[] args) throws IOException {
        Path jar = Path.of(args[0]);
        try (FileSystem library = FileSystems.newFileSystem(jar);
                URLClassLoader loader = new URLClassLoader(new URL[] {jar.toUri().toURL()});
                Stream<Path> files = Files.walk(library.getPath(args[1]))) {
            ClassFile format =
                    ClassFile.of(
                            ClassFile.ClassHierarchyResolverOption.of(
                                    ClassHierarchyResolver.ofResourceParsing(loader)));
            for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
                Path copy = Path.of(args[2], file.toString());
                byte[] raised = format.transformClass(format.parse(file), RAISE);
                // A rewritten class makes Maven compile the whole module again.
                if (!Files.exists(copy) || !Arrays.equals(raised, Files.readAllBytes(copy))) {
                    Files.createDirectories(copy.getParent());
                    Files.write(copy, raised);
                }
            }
        }
    }
}
