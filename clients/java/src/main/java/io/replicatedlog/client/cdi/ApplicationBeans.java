package io.replicatedlog.client.cdi;

import io.replicatedlog.client.EventMapper;
import jakarta.enterprise.context.ContextNotActiveException;
import jakarta.enterprise.inject.AmbiguousResolutionException;
import jakarta.enterprise.inject.Default;
import jakarta.enterprise.inject.literal.NamedLiteral;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanManager;
import java.lang.annotation.Annotation;
import java.util.Optional;
import javax.naming.InitialContext;
import javax.naming.NamingException;
import javax.sql.DataSource;

/** Finds beans that an application may lack, for the client and the connector. */
public final class ApplicationBeans {
    private final BeanManager beans;

    public ApplicationBeans(BeanManager beans) {
        this.beans = beans;
    }

    public EventMapper mapperFor(Class<?> events) {
        return EventMapper.among(this::find, events);
    }

    public <T> Optional<T> find(Class<T> type, Annotation... qualifiers) {
        return Optional.<Bean<?>>ofNullable(beans.resolve(beans.getBeans(type, qualifiers)))
                .map(bean -> type.cast(beans.getReference(bean, type, beans.createCreationalContext(bean))));
    }

    /** Returns the shared instance of a bean if the application has used it. Never creates one. */
    <T> Optional<T> existing(Class<T> type) {
        try {
            return Optional.<Bean<?>>ofNullable(beans.resolve(beans.getBeans(type)))
                    .map(bean -> type.cast(beans.getContext(bean.getScope()).get(bean)));
        } catch (AmbiguousResolutionException | ContextNotActiveException e) {
            return Optional.empty();
        }
    }

    /** @param name of a bean or in JNDI; empty for the default */
    public DataSource pool(String name) {
        return find(DataSource.class, name.isEmpty() ? Default.Literal.INSTANCE : NamedLiteral.of(name))
                .orElseGet(() -> {
                    try {
                        return InitialContext.<DataSource>doLookup(
                                name.isEmpty() ? "java:comp/DefaultDataSource" : name);
                    } catch (NamingException | ClassCastException e) {
                        throw new IllegalArgumentException(
                                "Expected the name of a DataSource, as a bean or in JNDI", e);
                    }
                });
    }
}
