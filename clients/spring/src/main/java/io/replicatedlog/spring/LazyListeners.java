package io.replicatedlog.spring;

import java.io.IOException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.core.type.classreading.CachingMetadataReaderFactory;
import org.springframework.core.type.classreading.MetadataReader;
import org.springframework.core.type.classreading.MetadataReaderFactory;
import org.springframework.core.type.filter.AbstractTypeHierarchyTraversingFilter;
import org.springframework.core.type.filter.TypeFilter;
import org.springframework.util.ClassUtils;

/**
 * Creates the lazy beans whose declared type may hide a listener. Spring learns a bean's class only by creating it, so this class searches
 * the application's packages for subtypes with a listener, and leaves all other beans lazy. Not thread-safe.
 */
final class LazyListeners {
    private static final Logger LOG = Logger.getLogger(LogListener.class.getName());

    private static final TypeFilter HAS_LISTENER = new AbstractTypeHierarchyTraversingFilter(true, true) {
        @Override
        protected boolean matchSelf(MetadataReader type) {
            return type.getAnnotationMetadata().hasAnnotatedMethods(LogListener.class.getName());
        }

        @Override
        protected Boolean matchSuperClass(String name) {
            return isOfPlatform(name) ? Boolean.FALSE : null;
        }

        @Override
        protected Boolean matchInterface(String name) {
            return matchSuperClass(name);
        }
    };

    private final ConfigurableListableBeanFactory beans;
    private final Map<String, List<Class<?>>> listenersByPackage = new HashMap<>();

    LazyListeners(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    void create() {
        for (String name : beans.getBeanDefinitionNames()) {
            if (!beans.containsSingleton(name)
                    && beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition bean
                    && bean.isSingleton()
                    && !bean.isAbstract()
                    && mayHideListener(name, bean)) {
                try {
                    beans.getBean(name);
                } catch (BeansException e) { // it may have no listener, and never be used
                    LOG.log(
                            Level.WARNING,
                            "Cannot create the lazy bean " + name + ". If it has a @LogListener, that will not run",
                            e);
                }
            }
        }
    }

    private boolean mayHideListener(String name, RootBeanDefinition bean) {
        Class<?> declared = beans.getType(name, false);
        Method factory = bean.getResolvedFactoryMethod();
        if (declared == null || factory == null && bean.getInstanceSupplier() == null) {
            return false;
        }
        Class<?> origin = factory == null ? declared : factory.getDeclaringClass();
        if (factory != null
                && (isOfPlatform(origin.getName())
                        || origin.getName().startsWith(LogAutoConfiguration.class.getName()))) {
            return false;
        }
        return Stream.concat(
                        AutoConfigurationPackages.has(beans)
                                ? AutoConfigurationPackages.get(beans).stream()
                                : Stream.empty(),
                        Stream.of(origin, declared)
                                .filter(type -> !isOfPlatform(type.getName()))
                                .map(Class::getPackageName))
                .flatMap(root -> listenersByPackage.computeIfAbsent(root, this::listenersIn).stream())
                .anyMatch(listener -> declared.isAssignableFrom(listener)
                        && beans.getBeanNamesForType(listener, true, false).length == 0);
    }

    private static boolean isOfPlatform(String className) {
        return Stream.of("java.", "javax.", "jakarta.", "org.springframework.").anyMatch(className::startsWith);
    }

    private List<Class<?>> listenersIn(String root) {
        ClassLoader loader = beans.getBeanClassLoader();
        MetadataReaderFactory readers = new CachingMetadataReaderFactory(loader);
        String folders = root.isEmpty() ? "" : root.replace('.', '/') + "/**/";
        List<Class<?>> found = new ArrayList<>();
        try {
            for (Resource file :
                    new PathMatchingResourcePatternResolver(loader).getResources("classpath*:" + folders + "*.class")) {
                MetadataReader type = readers.getMetadataReader(file);
                String name = type.getClassMetadata().getClassName();
                if (HAS_LISTENER.match(type, readers) && ClassUtils.isPresent(name, loader)) {
                    found.add(ClassUtils.resolveClassName(name, loader));
                }
            }
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "Cannot search " + root + " for listeners. Declare each lazy bean with a @LogListener by its class",
                    e);
        }
        return found;
    }
}
