package io.replicatedlog.spring;

import io.replicatedlog.client.DeliveredEvent;
import io.replicatedlog.client.EventHandler;
import io.replicatedlog.client.Events;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.client.consumer.Delivery;
import io.replicatedlog.client.consumer.EntryHandler;
import io.replicatedlog.client.consumer.LogConsumer;
import io.replicatedlog.client.service.ConsumerSettings;
import io.replicatedlog.client.service.ServiceSettings;
import io.replicatedlog.postgres.messaging.Inbox;
import io.replicatedlog.postgres.messaging.Tracing;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.BridgeMethodResolver;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils.MethodFilter;

/** A checked method with {@link LogListener}. Immutable. */
final class ListenerMethod {
    private static final Logger LOG = Logger.getLogger(LogListener.class.getName());

    private final Method declared;
    private final Object bean;

    /** The method of the bean's proxy, which begins the transaction. */
    private final Method invocable;

    private final String name;
    private final String streams;
    private final boolean isEnabled;
    private final LogClient log;
    private final ClassLoader loader;
    private final List<ListenerObserver> observers;
    private final Tracing tracing;
    private final Optional<Inbox> inbox;
    private final ConsumerOptions configured;
    private final Function<ConsumerOptions, LogConsumer> consumer;

    /** Also creates lazy beans that have a listener. */
    static List<ListenerMethod> allOf(ConfigurableListableBeanFactory beans, ServiceSettings settings, LogClient log) {
        Map<String, ListenerMethod> all = new TreeMap<>();
        for (String bean : beans.getBeanNamesForType(Object.class)) {
            for (Method method : methodsOf(beans, bean)) {
                ListenerMethod listener = naming(method, () -> new ListenerMethod(beans, bean, method, settings, log));
                ListenerMethod other = all.put(listener.name, listener);
                require(
                        other == null,
                        () -> nameOf(method) + " and " + nameOf(other.declared) + " both have the name " + listener.name
                                + ", so only one would be active");
            }
        }
        return List.copyOf(all.values());
    }

    private static Set<Method> methodsOf(ConfigurableListableBeanFactory beans, String bean) {
        Class<?> type = AutoProxyUtils.determineTargetClass(beans, bean);
        if (type != null && Proxy.isProxyClass(type) && beans.containsSingleton(bean)) {
            type = AopProxyUtils.ultimateTargetClass(beans.getBean(bean));
        }
        boolean isScopedProxy =
                beans.containsBean(ScopedProxyUtils.getTargetBeanName(bean)); // its target is listed too
        if (type == null || isScopedProxy || !AnnotationUtils.isCandidateClass(type, LogListener.class)) {
            return Set.of();
        }
        try {
            return MethodIntrospector.selectMethods(
                    type, (MethodFilter) method -> AnnotatedElementUtils.hasAnnotation(method, LogListener.class));
        } catch (IllegalStateException e) { // a bean of a library names classes that the application lacks
            return Set.of();
        }
    }

    private ListenerMethod(
            ConfigurableListableBeanFactory beans, String beanName, Method method, ServiceSettings all, LogClient log) {
        require(beans.isSingleton(beanName), () -> "Its bean must be a singleton");
        require(method.getParameterCount() == 1, () -> "It must have one parameter");
        this.declared = method;
        this.bean = beans.getBean(beanName);
        Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
        require(
                method.getReturnType() == void.class
                        && !AnnotatedElementUtils.hasAnnotation(method, Async.class)
                        && !AnnotatedElementUtils.hasAnnotation(type, Async.class),
                () -> "It must be void and not @Async, because its return acknowledges the entry");
        require(
                !AopUtils.isCglibProxy(bean) || !Modifier.isFinal(method.getModifiers()),
                () -> "It must not be final, because its bean has a proxy");
        this.invocable = AopUtils.selectInvocableMethod(
                AopUtils.isJdkDynamicProxy(bean) ? bridgeTo(method) : method, bean.getClass());
        invocable.setAccessible(true);

        LogListener mark = AnnotatedElementUtils.findMergedAnnotation(method, LogListener.class);
        this.name = beans.resolveEmbeddedValue(mark.name());
        this.streams = beans.resolveEmbeddedValue(mark.streams());
        this.log = log;
        this.loader = beans.getBeanClassLoader();
        this.observers = beans.getBeanProvider(ListenerObserver.class).stream().toList();
        this.isEnabled = all.group(name).isOn("enabled", true);
        Messaging messaging = beans.getBean(Messaging.class);
        this.tracing = messaging.tracing();
        this.inbox = mark.inbox() && isEnabled ? Optional.of(messaging.inboxOf(name, method, type)) : Optional.empty();
        if (!mark.inbox() && ClassUtils.isPresent("org.springframework.transaction.TransactionManager", loader)) {
            DeclaredTransaction.of(beans, method, type)
                    .map(DeclaredTransaction::committingExceptions)
                    .ifPresent(this::warnOfCommitAfter);
        }
        this.configured = ConsumerSettings.options(all.group(name));
        this.consumer = consumerOf(ResolvableType.forMethodParameter(method, 0, type), all.group(name));
    }

    /** The proxy of a generic interface has only the erased form of a method. */
    private static Method bridgeTo(Method method) {
        return Stream.of(method.getDeclaringClass().getMethods())
                .filter(other -> other.isBridge() && method.equals(BridgeMethodResolver.findBridgedMethod(other)))
                .findFirst()
                .orElse(method);
    }

    private void warnOfCommitAfter(List<String> exceptions) {
        if (!exceptions.isEmpty()) {
            LOG.warning(nameOf(declared) + " declares " + String.join(", ", exceptions)
                    + ", after which Spring commits the partial work, and the entry is retried."
                    + " Use inbox = true, or @Transactional(rollbackFor = Exception.class)");
        }
    }

    private Function<ConsumerOptions, LogConsumer> consumerOf(ResolvableType parameter, ServiceSettings settings) {
        Class<?> type = parameter.toClass();
        boolean isWhole = type == DeliveredEvent.class || type == Delivery.class;
        require(
                !settings.isOn("erasures", false) || isWhole,
                () -> "With " + settings.nameOf("erasures")
                        + ", its parameter must be a DeliveredEvent or a Delivery, because an erasure is not an event");
        if (type == Delivery.class || type == String.class) {
            return options -> consumeEntries(options, entry -> call(isWhole ? entry : entry.message()));
        }
        Events<?> events = ConsumerSettings.ignoring(
                settings, log.events((isWhole ? parameter.getGeneric(0) : parameter).toClass()));
        return options -> consumeEvents(events, options, event -> call(isWhole ? event : event.data()));
    }

    private LogConsumer consumeEntries(ConsumerOptions options, EntryHandler handler) {
        return inbox.isPresent()
                ? inbox.get().consume(name, streams, options, handler)
                : log.consume(name, streams, options, entry -> tracing.inSpan(name, entry, handler));
    }

    private <E> LogConsumer consumeEvents(Events<E> events, ConsumerOptions options, EventHandler<E> handler) {
        return inbox.isPresent()
                ? inbox.get().consume(name, streams, events, options, handler)
                : events.consume(
                        name,
                        streams,
                        options,
                        event -> tracing.inSpan(name, event.delivery(), any -> handler.handle(event)));
    }

    /** @return empty if a setting switches this listener off */
    Optional<LogConsumer> start(Duration closeTimeout) {
        if (!isEnabled) {
            return Optional.empty();
        }
        observers.forEach(observer -> observer.started(name, log));
        return Optional.of(naming(declared, () -> consumer.apply(configured.closeTimeout(closeTimeout))));
    }

    private void call(Object argument) throws Exception {
        long startNanos = System.nanoTime();
        String exception = "none";
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(loader);
        try {
            invocable.invoke(bean, argument);
        } catch (InvocationTargetException e) {
            exception = e.getCause().getClass().getSimpleName();
            throw e.getCause() instanceof Exception own ? own : e;
        } finally {
            Thread.currentThread().setContextClassLoader(before);
            for (ListenerObserver observer : observers) {
                observer.called(name, Duration.ofNanos(System.nanoTime() - startNanos), exception);
            }
        }
    }

    private static void require(boolean condition, Supplier<String> rule) {
        if (!condition) {
            throw new IllegalArgumentException(rule.get());
        }
    }

    private static <T> T naming(Method method, Supplier<T> step) {
        try {
            return step.get();
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new IllegalArgumentException(nameOf(method) + " cannot start. " + e.getMessage(), e);
        }
    }

    private static String nameOf(Method method) {
        return "@LogListener " + ClassUtils.getQualifiedMethodName(method);
    }
}
