package org.bellwether.tests.released;

import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The public types of a package and their public members, without the names of parameters.
final class ApiSurface {
    /// Every class or enum has them.
    private static final List<String> COMMON = List.of("equals", "hashCode", "toString", "values",
            "valueOf");

    private ApiSurface() {}

    /// @param member    any type of the package
    /// @param inherited whether a method is also listed at the types that inherit or override it
    static SortedSet<String> lines(Class<?> member, boolean inherited) throws Exception {
        var lines = new TreeSet<String>();
        for (var name : PackageClasses.beside(member).keySet())
            add(Class.forName(member.getPackageName() + "." + name), inherited, lines);
        return lines;
    }

    /// Returns the methods without a default of each interface that users can implement, by the name of the interface.
    static SortedMap<String, SortedSet<String>> toImplement(Class<?> member) throws Exception {
        var methods = new TreeMap<String, SortedSet<String>>();
        for (var name : PackageClasses.beside(member).keySet()) {
            var type = Class.forName(member.getPackageName() + "." + name);
            if (!type.isInterface() || type.isSealed() || !isPublic(type)) continue;
            methods.put(shorten(type.getName()), Arrays.stream(type.getMethods())
                    .filter(each -> Modifier.isAbstract(each.getModifiers()))
                    .map(each -> signature(each.getName(), each).substring(1))
                    .collect(Collectors.toCollection(TreeSet::new)));
        }
        return methods;
    }

    private static void add(Class<?> type, boolean inherited, SortedSet<String> lines) {
        if (!isPublic(type)) return;
        var name = shorten(type.getName());
        lines.add(name + " " + kind(type));
        for (var each : type.getDeclaredConstructors())
            if (Modifier.isPublic(each.getModifiers())) lines.add(name + signature("new", each));
        for (var each : type.getDeclaredFields())
            if (Modifier.isPublic(each.getModifiers()))
                lines.add(name + "." + each.getName() + " " + shorten(
                        each.getGenericType().getTypeName()));
        for (var each : inherited ? type.getMethods() : type.getDeclaredMethods())
            if (Modifier.isPublic(each.getModifiers()) && !each.isSynthetic()
                    && !COMMON.contains(each.getName()) && (inherited || !isInherited(each, type)))
                lines.add(name + signature(each.getName(), each) + " "
                        + shorten(each.getGenericReturnType().getTypeName()));
    }

    private static boolean isPublic(Class<?> type) {
        var outer = type.getDeclaringClass();
        return Modifier.isPublic(type.getModifiers()) && (outer == null || isPublic(outer));
    }

    /// Whether an interface of the type, or of its interfaces, has this method already.
    private static boolean isInherited(Method method, Class<?> type) {
        for (var parent : type.getInterfaces()) {
            boolean has = Arrays.stream(parent.getDeclaredMethods())
                    .anyMatch(each -> each.getName().equals(method.getName()) && Arrays
                            .equals(each.getParameterTypes(), method.getParameterTypes()));
            if (has || isInherited(method, parent)) return true;
        }
        return false;
    }

    private static String kind(Class<?> type) {
        if (type.isRecord()) return "record";
        if (type.isEnum()) return "enum";
        return type.isInterface() ? "interface" : "class";
    }

    private static String signature(String name, Executable executable) {
        boolean isStatic = Modifier.isStatic(executable.getModifiers());
        return (isStatic ? " static " : ".") + name + Arrays
                .stream(executable.getGenericParameterTypes())
                .map(each -> shorten(each.getTypeName()))
                .collect(Collectors.joining(", ", "(", ")"));
    }

    private static String shorten(String type) {
        return type.replaceAll("org\\.bellwether\\.(api|client|embedded)\\.", "").replace('$', '.')
                .replaceAll("java\\.(\\w+\\.)+(?=[A-Z])", "");
    }
}
