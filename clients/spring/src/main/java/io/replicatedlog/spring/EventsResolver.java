package io.replicatedlog.spring;

import io.replicatedlog.client.Events;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.postgres.messaging.Inbox;
import io.replicatedlog.postgres.messaging.Outbox;
import java.lang.annotation.Annotation;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.annotation.QualifierAnnotationAutowireCandidateResolver;
import org.springframework.beans.factory.config.BeanDefinitionHolder;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.AutowireCandidateResolver;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.annotation.ContextAnnotationAutowireCandidateResolver;
import org.springframework.core.ResolvableType;

/**
 * Supplies the {@link Inbox}, and {@link Events} or an {@link Outbox} for the class that an injection point names,
 * unless the application has such a bean. A prototype bean could do
 * that too, but it would fail each program that lists all beans.
 */
final class EventsResolver extends ContextAnnotationAutowireCandidateResolver {
    private final DefaultListableBeanFactory beans;
    private final AutowireCandidateResolver others;

    private EventsResolver(DefaultListableBeanFactory beans) {
        this.beans = beans;
        this.others = beans.getAutowireCandidateResolver();
    }

    static void addTo(DefaultListableBeanFactory beans) {
        beans.setAutowireCandidateResolver(new EventsResolver(beans));
    }

    @Override
    public Object getSuggestedValue(DependencyDescriptor place) {
        Class<?> wanted = place.getDependencyType();
        if (wanted == Events.class || wanted == Outbox.class || wanted == Inbox.class) {
            ResolvableType type = place.getResolvableType();
            Class<?> events = type.resolveGeneric(0);
            boolean hasBean = BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, type).length > 0;
            if (!hasBean && wanted == Inbox.class) {
                return beans.getBean(Messaging.class).injectedInbox();
            }
            if (!hasBean && events != null) {
                return wanted == Events.class
                        ? beans.getBean(LogClient.class).events(events)
                        : beans.getBean(Messaging.class).outbox(events);
            }
        }
        return others.getSuggestedValue(place);
    }

    @Override
    public void addQualifierType(Class<? extends Annotation> type) {
        super.addQualifierType(type);
        if (others instanceof QualifierAnnotationAutowireCandidateResolver qualified) {
            qualified.addQualifierType(type);
        }
    }

    @Override
    public boolean isAutowireCandidate(BeanDefinitionHolder bean, DependencyDescriptor place) {
        return others.isAutowireCandidate(bean, place);
    }
}
