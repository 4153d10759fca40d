package io.replicatedlog.api;

import jakarta.annotation.PostConstruct;
import jakarta.inject.Inject;
import jakarta.ws.rs.core.Context;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;

/** Creates beans without a server: one of each class, with its fields injected by their types. */
public final class SampleBeans {

    private final Map<Class<?>, Object> beans = new HashMap<>();

    /** Injects this object wherever the type is needed. */
    public <T> SampleBeans with(Class<T> type, T bean) {
        beans.put(type, bean);
        return this;
    }

    public <T> T get(Class<T> type) {
        if (!beans.containsKey(type)) {
            try {
                beans.put(type, create(type));
            } catch (ReflectiveOperationException e) {
                throw new AssertionError("Cannot create " + type, e);
            }
        }
        return type.cast(beans.get(type));
    }

    private Object create(Class<?> type) throws ReflectiveOperationException {
        Constructor<?> constructor = type.getDeclaredConstructor();
        constructor.setAccessible(true);
        Object bean = constructor.newInstance();
        for (Field field : type.getDeclaredFields()) {
            if (field.isAnnotationPresent(Inject.class) || field.isAnnotationPresent(Context.class)) {
                field.setAccessible(true);
                field.set(bean, get(field.getType()));
            }
        }
        for (Method method : type.getDeclaredMethods()) {
            if (method.isAnnotationPresent(PostConstruct.class)) {
                method.setAccessible(true);
                method.invoke(bean);
            }
        }
        return bean;
    }

    /** An object of the platform. It answers each call by the name of the method, and the first argument. */
    public static <T> T stub(Class<T> type, BiFunction<String, Object, Object> answers) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (stub, method, arguments) -> answers.apply(method.getName(), arguments == null ? null : arguments[0])));
    }
}
