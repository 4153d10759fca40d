package io.replicatedlog.spring;

import io.replicatedlog.client.DeliveredEvent;
import io.replicatedlog.client.Events;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.client.consumer.Delivery;
import io.replicatedlog.client.consumer.LogConsumer;
import io.replicatedlog.client.service.ConsumerSettings;
import io.replicatedlog.client.service.ServiceSettings;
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
import java.util.function.Supplier;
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
    private final Supplier<LogConsumer> consumer;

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
        this.consumer = consumerOf(ResolvableType.forMethodParameter(method, 0, type), all.group(name));
    }

    /** The proxy of a generic interface has only the erased form of a method. */
    private static Method bridgeTo(Method method) {
        return Stream.of(method.getDeclaringClass().getMethods())
                .filter(other -> other.isBridge() && method.equals(BridgeMethodResolver.findBridgedMethod(other)))
                .findFirst()
                .orElse(method);
    }

    private Supplier<LogConsumer> consumerOf(ResolvableType parameter, ServiceSettings settings) {
        ConsumerOptions options = ConsumerSettings.options(settings);
        Class<?> type = parameter.toClass();
        if (type == Delivery.class || type == String.class) {
            return () ->
                    log.consume(name, streams, options, entry -> call(type == String.class ? entry.message() : entry));
        }
        boolean isWhole = type == DeliveredEvent.class;
        Events<?> events = ConsumerSettings.ignoring(
                settings, log.events((isWhole ? parameter.getGeneric(0) : parameter).toClass()));
        return () -> events.consume(name, streams, options, entry -> call(isWhole ? entry : entry.data()));
    }

    /** @return empty if a setting switches this listener off */
    Optional<LogConsumer> start() {
        if (!isEnabled) {
            return Optional.empty();
        }
        observers.forEach(observer -> observer.started(name, log));
        return Optional.of(naming(declared, consumer));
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
