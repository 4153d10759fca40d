package io.replicatedlog.spring;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.TransactionManagementConfigurer;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.util.StringUtils;

/** Checks the {@code @Transactional} of a listener, whether Spring's or Jakarta's. Needs spring-tx. */
record DeclaredTransaction(
        ConfigurableListableBeanFactory beans, Method method, Class<?> type, TransactionAttribute attribute) {

    /** NESTED is missing because a rollback to its savepoint would leave the event recorded. */
    private static final Set<Integer> JOINING = Set.of(
            TransactionDefinition.PROPAGATION_REQUIRED,
            TransactionDefinition.PROPAGATION_MANDATORY,
            TransactionDefinition.PROPAGATION_SUPPORTS);

    private static final Set<Integer> BEGINNING = Set.of(
            TransactionDefinition.PROPAGATION_REQUIRED,
            TransactionDefinition.PROPAGATION_REQUIRES_NEW,
            TransactionDefinition.PROPAGATION_NESTED);

    static Optional<DeclaredTransaction> of(ConfigurableListableBeanFactory beans, Method method, Class<?> type) {
        return beans.getBeanProvider(TransactionAttributeSource.class).stream()
                .map(source -> source.getTransactionAttribute(method, type))
                .filter(Objects::nonNull)
                .findFirst()
                .map(attribute -> new DeclaredTransaction(beans, method, type, attribute));
    }

    /** Returns the names of the declared checked exceptions after which Spring commits. */
    List<String> committingExceptions() {
        if (!BEGINNING.contains(attribute.getPropagationBehavior())) {
            return List.of();
        }
        return Stream.of(method.getExceptionTypes())
                .filter(thrown ->
                        !RuntimeException.class.isAssignableFrom(thrown) && !Error.class.isAssignableFrom(thrown))
                .filter(thrown -> !attribute.rollbackOn(sampleOf(thrown)))
                .map(Class::getSimpleName)
                .toList();
    }

    /** Spring's rollback rules take only instances. */
    private static Throwable sampleOf(Class<?> thrown) {
        return Modifier.isAbstract(thrown.getModifiers())
                ? sampleOf(thrown.getSuperclass())
                : (Throwable) new SpringObjenesis().newInstance(thrown);
    }

    boolean suspends() {
        return attribute.getPropagationBehavior() == TransactionDefinition.PROPAGATION_REQUIRES_NEW
                || attribute.getPropagationBehavior() == TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
    }

    void requireJoins(SpringTransactions inbox) {
        String remedy = ". Remove @Transactional, because the inbox begins the transaction";
        if (!JOINING.contains(attribute.getPropagationBehavior())) {
            throw new IllegalArgumentException("Its propagation would leave the inbox's transaction" + remedy);
        }
        if (attribute.getIsolationLevel() != TransactionDefinition.ISOLATION_DEFAULT
                || attribute.getTimeout() != TransactionDefinition.TIMEOUT_DEFAULT) {
            throw new IllegalArgumentException("Its isolation level or timeout would have no effect" + remedy);
        }
        if (!inbox.manager().equals(manager())) {
            throw new IllegalArgumentException(
                    "Its @Transactional does not use the inbox's transaction manager. Name that manager, or set replicatedlog.inbox.data-source to the listener's database");
        }
    }

    /** Chooses in the same order as Spring's interceptor. */
    private TransactionManager manager() {
        if (StringUtils.hasText(attribute.getQualifier())) {
            return BeanFactoryAnnotationUtils.qualifiedBeanOfType(
                    beans, TransactionManager.class, attribute.getQualifier());
        }
        return Optional.ofNullable(AnnotatedElementUtils.getMergedAnnotation(type, Qualifier.class))
                .flatMap(ofClass ->
                        BeanFactoryAnnotationUtils.qualifiedBeansOfType(
                                        beans, TransactionManager.class, ofClass.value())
                                .values()
                                .stream()
                                .findFirst())
                .or(() -> Optional.ofNullable(beans.getBeanProvider(TransactionManagementConfigurer.class)
                                .getIfUnique())
                        .map(TransactionManagementConfigurer::annotationDrivenTransactionManager))
                .orElseGet(() -> beans.getBeanProvider(TransactionManager.class).getIfUnique());
    }
}
