package io.replicatedlog.api;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.replicatedlog.WithoutTests;
import io.replicatedlog.api.append.BodyFormats;
import io.replicatedlog.log.LastEntry;
import io.replicatedlog.reading.Place;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.container.Suspended;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;

/** The media types and parameters that a resource method accepts, read from its annotations and those of the formats. */
public final class Signatures {

    private static final List<? extends AnnotatedElement> FORMATS = new ClassFileImporter()
            .withImportOption(new WithoutTests()).importPackages("io.replicatedlog.api").stream()
                    .filter(type ->
                            !type.isInterface() && type.isAssignableTo("io.replicatedlog.api.append.BodyFormat"))
                    .map(JavaClass::reflect)
                    .toList();

    private Signatures() {}

    /** The media types of the body; empty if the method declares none. */
    public static List<String> consumes(Method method) {
        return decoders(method).flatMap(Signatures::types).toList();
    }

    /**
     * The parameters in the form {@code query from}.
     *
     * @param type of the body; empty for the parameters of all types
     */
    public static Stream<String> parameters(Method method, String type) {
        Stream<AnnotatedElement> readers = Stream.concat(
                Stream.of(method),
                decoders(method).filter(one -> type.isEmpty() || types(one).anyMatch(type::equals)));
        return Stream.concat(
                        Stream.of(method.getParameterAnnotations()).flatMap(Stream::of),
                        Stream.concat(readers, Stream.of(method.getDeclaringClass()))
                                .flatMap(reader -> Stream.of(reader.getAnnotations())))
                .filter(one ->
                        !(one instanceof Suspended && method.getDeclaringClass().isAnnotationPresent(FromNodes.class)))
                .flatMap(Signatures::parameters)
                .distinct();
    }

    private static Stream<? extends AnnotatedElement> decoders(Method method) {
        return method.isAnnotationPresent(BodyFormats.Accepted.class) ? FORMATS.stream() : Stream.of(method);
    }

    private static Stream<String> types(AnnotatedElement decoder) {
        return Stream.ofNullable(decoder.getAnnotation(Consumes.class)).flatMap(body -> Stream.of(body.value()));
    }

    private static Stream<String> parameters(Annotation annotation) {
        if (annotation instanceof Reads reads) {
            return Stream.concat(
                    Stream.of(reads.query(), reads.lists()).flatMap(Stream::of).map(name -> "query " + name),
                    Stream.of(reads.headers()).map(name -> "header " + name));
        }
        if (annotation instanceof LogIds.Checked) {
            return Stream.of("query " + LogIds.PARAMETER, "header " + LogIds.HEADER, "header " + Place.HEADER);
        }
        // Of the clients' requests, only reads are suspended. ReadAnswers checks the header for each.
        if (annotation instanceof Suspended) {
            return Stream.of("header " + LastEntry.HEADER);
        }
        if (annotation instanceof QueryParam query) {
            return Stream.of("query " + query.value());
        }
        if (annotation instanceof HeaderParam header) {
            return Stream.of("header " + header.value());
        }
        return annotation instanceof PathParam path ? Stream.of("path " + path.value()) : Stream.empty();
    }
}
