package org.bellwether.tests.architecture;

import static org.bellwether.tests.architecture.ProductClasses.OURS;
import static org.bellwether.tests.architecture.ProductClasses.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaConstructor;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaFieldAccess;
import com.tngtech.archunit.core.domain.JavaFieldAccess.AccessType;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Finds the classes, methods, constructors and fields of the product that nothing uses. Deleting
/// one can leave others unused, which the next run finds.
///
/// A member may stay for a test or a benchmark that uses it, because they need to observe state
/// and to inject faults. A class that only they use belongs among them.
class UnusedCodeTest {
    private static final Set<String> PUBLISHED = Set.of(ROOT + ".api", ROOT + ".client",
            ROOT + ".embedded");

    private final SourceWords sources = new SourceWords(MavenModules.sourceFiles("src"));
    private final TestReferences tests = new TestReferences();
    /// The classes that are not generated, by their full names.
    private final Set<String> handwritten = new HashSet<>();
    /// The simple names of the benchmarks, which are compiled only after this module.
    private final Set<String> benchmarks = new HashSet<>();
    private final Set<String> services = new HashSet<>();
    /// The members that another member calls, refers to or reads.
    private final Set<JavaMember> accessed = new HashSet<>();
    /// The classes that another class depends on, and the classes that enclose these.
    private final Set<JavaClass> usedFromOutside = new HashSet<>();

    UnusedCodeTest() throws IOException {
        for (var file : MavenModules.sourceFiles("src/main")) {
            var path = file.toString().replaceAll(".*/src/main/java/|\\.java$", "");
            var name = path.replace('/', '.');
            if (file.startsWith(Path.of("..", "bench")))
                benchmarks.add(simpleName(name));
            else
                handwritten.add(name);
        }
        for (var directory : MavenModules.directories("src/main/resources/META-INF/services")) {
            try (var files = Files.newDirectoryStream(directory)) {
                for (var file : files)
                    services.addAll(Files.readAllLines(file));
            }
        }
        OURS.forEach(this::addUsesOf);
    }

    private void addUsesOf(JavaClass type) {
        for (var access : type.getAccessesFromSelf()) {
            if (access instanceof JavaFieldAccess field && field.getAccessType() == AccessType.SET)
                continue;
            access.getTarget().resolveMember().filter(member -> !member.equals(access.getOrigin()))
                    .ifPresent(accessed::add);
        }
        for (var dependency : type.getDirectDependenciesFromSelf()) {
            Stream.iterate(Optional.of(dependency.getTargetClass().getBaseComponentType()),
                    Optional::isPresent, used -> used.flatMap(JavaClass::getEnclosingClass))
                    .map(Optional::orElseThrow).filter(used -> !isWithin(type, used))
                    .forEach(usedFromOutside::add);
        }
    }

    @Test
    void theProductHasNoUnusedCode() {
        var unused = new TreeSet<String>();
        for (var type : OURS) {
            if (!handwritten.contains(topLevelName(type))
                    || type.getModifiers().contains(JavaModifier.SYNTHETIC))
                continue;
            if (!isUsed(type)) unused.add(type.getName());
            for (var member : type.getMembers()) {
                if (!isUsed(member) && !isUsedOutsideTheProduct(member))
                    unused.add(member.getFullName());
            }
        }
        assertEquals("", String.join("\n", unused), "delete this unused code");
    }

    private boolean isUsed(JavaClass type) {
        return type.isAnonymousClass() || isPublished(type) || services.contains(type.getName())
                || type.getMethods().stream().anyMatch(UnusedCodeTest::isMain)
                || usedFromOutside.contains(type)
                || type.getFields().stream().anyMatch(
                        field -> isConstant(field) && filesNaming(field).count() > 1);
    }

    private boolean isUsed(JavaMember member) {
        var modifiers = member.getModifiers();
        if (accessed.contains(member) || modifiers.contains(JavaModifier.SYNTHETIC)
                || isSetOrCalledByPicocli(member)
                || isPublished(member.getOwner()) && modifiers.contains(JavaModifier.PUBLIC))
            return true;
        return switch (member) {
            case JavaMethod method -> isMain(method) || isImplicit(method)
                    || isUsedThroughInheritance(method);
            // These forbid instances, or are called by reflection.
            case JavaConstructor constructor -> constructor.getParameters().isEmpty();
            case JavaField field -> isUsedWithoutAccess(field);
            default -> true;
        };
    }

    /// An override counts as used, and the method that it overrides is checked in its place.
    private boolean isUsedThroughInheritance(JavaMethod method) {
        var owner = method.getOwner();
        var above = Stream.concat(owner.getAllRawSuperclasses().stream(),
                owner.getAllRawInterfaces().stream());
        return alike(method, above).findAny().isPresent()
                || alike(method, owner.getAllSubclasses().stream()).anyMatch(accessed::contains);
    }

    /// It compares only the number of parameters, because their types differ under generics.
    private static Stream<JavaMethod> alike(JavaMethod method, Stream<JavaClass> types) {
        return types.flatMap(type -> type.getMethods().stream())
                .filter(other -> other.getName().equals(method.getName())
                        && other.getParameters().size() == method.getParameters().size());
    }

    /// The compiler copies constants into their users, so only the sources show these uses.
    private boolean isUsedWithoutAccess(JavaField field) {
        // Options, stored codes and `values()` reach the constants of an enum without naming them.
        if (field.getOwner().isEnum() && field.getRawType().equals(field.getOwner())) return true;
        if (field.getName().equals("serialVersionUID")) return true;
        return isConstant(field) && (filesNaming(field).count() > 1
                || sources.count(field.getName(), fileOf(field.getOwner())) > 1);
    }

    private static boolean isConstant(JavaField field) {
        var type = field.getRawType();
        return field.getModifiers().containsAll(Set.of(JavaModifier.STATIC, JavaModifier.FINAL))
                && (type.isPrimitive() || type.isEquivalentTo(String.class));
    }

    private boolean isUsedOutsideTheProduct(JavaMember member) {
        return tests.include(member) || filesNaming(member).anyMatch(benchmarks::contains);
    }

    /// Returns the files that name both the member and its class, its own file included.
    private Stream<String> filesNaming(JavaMember member) {
        return sources.filesWith(nameOf(member)).stream()
                .filter(sources.filesWith(fileOf(member.getOwner()))::contains);
    }

    private static String nameOf(JavaMember member) {
        return member instanceof JavaConstructor
                ? member.getOwner().getSimpleName()
                : member.getName();
    }

    /// The compiler writes these. A record's component may serve only its `equals` or `toString`.
    private static boolean isImplicit(JavaMethod method) {
        var owner = method.getOwner();
        return owner.isEnum() && List.of("values", "valueOf").contains(method.getName())
                || owner.isRecord() && method.getParameters().isEmpty()
                        && owner.tryGetField(method.getName()).isPresent();
    }

    private static boolean isSetOrCalledByPicocli(JavaMember member) {
        return member.getAnnotations().stream()
                .anyMatch(each -> each.getRawType().getPackageName().equals("picocli"));
    }

    private static boolean isMain(JavaMethod method) {
        return method.getName().equals("main");
    }

    private static boolean isPublished(JavaClass type) {
        return PUBLISHED.contains(type.getPackageName())
                && type.getModifiers().contains(JavaModifier.PUBLIC);
    }

    private static boolean isWithin(JavaClass inner, JavaClass outer) {
        return (inner.getName() + "$").startsWith(outer.getName() + "$");
    }

    private static String fileOf(JavaClass type) {
        return simpleName(topLevelName(type));
    }

    private static String topLevelName(JavaClass type) {
        return type.getName().replaceAll("\\$.*", "");
    }

    private static String simpleName(String name) {
        return name.substring(name.lastIndexOf('.') + 1);
    }
}
