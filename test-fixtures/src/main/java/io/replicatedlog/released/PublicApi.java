package io.replicatedlog.released;

import static java.util.stream.Collectors.joining;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Describes the public classes of a library, one fact a line. */
public final class PublicApi {

    private static final String ROOT = "io.replicatedlog.";

    private static final Set<String> OF_EVERY_OBJECT = Set.of("equals", "hashCode", "toString");

    private PublicApi() {}

    /** @param loader finds the classes and their dependencies */
    public static List<String> of(JavaClasses classes, ClassLoader loader) {
        return classes.stream()
                .filter(type -> Manual.showsPackagesOf(type.getName()))
                .filter(type -> type.getModifiers().contains(JavaModifier.PUBLIC))
                .map(type -> load(type.getName(), loader))
                .filter(PublicApi::isVisible)
                .flatMap(type -> describe(type).stream())
                .toList();
    }

    private static Class<?> load(String name, ClassLoader loader) {
        try {
            return Class.forName(name, false, loader);
        } catch (ClassNotFoundException e) {
            throw new AssertionError(e);
        }
    }

    private static boolean isVisible(Class<?> type) {
        return Modifier.isPublic(type.getModifiers())
                && (type.getEnclosingClass() == null || isVisible(type.getEnclosingClass()));
    }

    private static List<String> describe(Class<?> type) {
        String name = type.getTypeName();
        List<String> lines = new ArrayList<>();
        lines.add(name + " is " + kind(type));
        supertypes(type).distinct().forEach(supertype -> lines.add(name + " is a " + supertype.getTypeName()));
        if (type.isSealed() && !Throwable.class.isAssignableFrom(type)) {
            lines.add(name + " is one of " + names(type.getPermittedSubclasses())); // a switch names them all
        }
        if (isExtensible(type)) {
            // A new annotation element with a default breaks no use of the annotation.
            Stream.of(leftOpen(type, true), leftOpen(type, false))
                    .distinct()
                    .forEach(open -> lines.add(name + " can be extended, and leaves open " + open));
        }
        Stream.of(type.getDeclaredConstructors())
                .filter(constructor -> isUsable(type, constructor))
                .map(PublicApi::signature)
                .forEach(lines::add);
        Stream.concat(Stream.of(type.getMethods()), Stream.of(type.getDeclaredMethods()))
                .distinct()
                .filter(method -> method.getDeclaringClass().getName().startsWith(ROOT) && isUsable(type, method))
                .filter(method -> !OF_EVERY_OBJECT.contains(method.getName()))
                .map(method -> signature(method)
                        .replace(" " + method.getDeclaringClass().getTypeName() + ".", " " + name + "."))
                .forEach(lines::add);
        Stream.of(type.getDeclaredFields())
                .filter(field -> isUsable(type, field))
                .map(field -> field.toGenericString() + constant(field))
                .forEach(lines::add);
        return lines;
    }

    private static String kind(Class<?> type) {
        if (type.isRecord()) {
            return Stream.of(type.getRecordComponents())
                    .map(component -> component.getGenericType().getTypeName() + " " + component.getName())
                    .collect(joining(", ", "a record of (", ")"));
        }
        return type.isEnum() ? "an enum" : type.isInterface() ? "an interface" : "a class";
    }

    private static Stream<Type> supertypes(Class<?> type) {
        Stream<Type> direct = Stream.concat(
                Stream.of(type.getGenericInterfaces()),
                Stream.ofNullable(type.getGenericSuperclass()).filter(parent -> parent != Object.class));
        Stream<Type> further = Stream.concat(Stream.of(type.getInterfaces()), Stream.ofNullable(type.getSuperclass()))
                .filter(supertype -> supertype.getName().startsWith(ROOT))
                .flatMap(PublicApi::supertypes);
        return Stream.concat(direct, further);
    }

    private static boolean isExtensible(Class<?> type) {
        return !Modifier.isFinal(type.getModifiers())
                && !type.isSealed()
                && (type.isInterface()
                        || Stream.of(type.getDeclaredConstructors())
                                .anyMatch(constructor ->
                                        (constructor.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0));
    }

    /** The abstract methods, which a subclass must implement. */
    private static List<String> leftOpen(Class<?> type, boolean withOptionalElements) {
        return Stream.of(type.getMethods())
                .filter(method -> Modifier.isAbstract(method.getModifiers()))
                .filter(method -> withOptionalElements || method.getDefaultValue() == null)
                .map(Method::getName)
                .sorted()
                .toList();
    }

    private static boolean isUsable(Class<?> type, Member member) {
        return !member.isSynthetic()
                && (Modifier.isPublic(member.getModifiers())
                        || Modifier.isProtected(member.getModifiers()) && isExtensible(type));
    }

    private static String signature(Executable executable) {
        return executable.toGenericString().replaceAll("\\b(abstract|default|final|synchronized) ", "");
    }

    /** The value of a constant, which the compiler copies into the classes that use it. */
    private static String constant(Field field) {
        int modifiers = field.getModifiers();
        if (!Modifier.isStatic(modifiers)
                || !Modifier.isFinal(modifiers)
                || !(field.getType().isPrimitive() || field.getType() == String.class)) {
            return "";
        }
        try {
            return " = " + field.get(null);
        } catch (IllegalAccessException e) {
            throw new AssertionError(e);
        }
    }

    private static List<String> names(Class<?>... types) {
        return Stream.of(types).map(Class::getTypeName).sorted().toList();
    }
}
