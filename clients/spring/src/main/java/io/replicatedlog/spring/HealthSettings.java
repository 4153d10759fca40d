package io.replicatedlog.spring;

import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Decides whether the health indicator exists, and whether a problem makes it DOWN. Immutable. */
final class HealthSettings {
    private static final String INDICATOR = "replicatedLog";

    private final boolean isEnabled;
    private final boolean isNamedByGroup;
    private final boolean failsOnProblem;

    record Group(Set<String> include, Set<String> exclude) {
        Group {
            include = Objects.requireNonNullElse(include, Set.of());
            exclude = Objects.requireNonNullElse(exclude, Set.of());
        }

        boolean selectsIndicator() {
            boolean includesAll = include.contains("*") || include.isEmpty() && !exclude.isEmpty();
            return (includesAll || include.contains(INDICATOR))
                    && !exclude.contains(INDICATOR)
                    && !exclude.contains("*");
        }
    }

    HealthSettings(Environment environment) {
        Binder binder = Binder.get(environment);
        Collection<Group> groups = binder.bind(
                        "management.endpoint.health.group", Bindable.mapOf(String.class, Group.class))
                .orElse(Map.of())
                .values();
        boolean isIncluded = groups.stream().anyMatch(group -> group.include().contains(INDICATOR));
        isNamedByGroup =
                isIncluded || groups.stream().anyMatch(group -> group.exclude().contains(INDICATOR));
        isEnabled = binder.bind("management.health.replicated-log.enabled", Boolean.class)
                .orElse(isIncluded
                        || binder.bind("management.health.defaults.enabled", Boolean.class)
                                .orElse(true));
        failsOnProblem = groups.stream().anyMatch(Group::selectsIndicator)
                || binder.bind("replicatedlog.health.readiness", Boolean.class).orElse(false);
    }

    Map<String, String> details(LogLifecycle lifecycle) {
        return isEnabled ? lifecycle.problems() : Map.of();
    }

    Map<String, String> counts(LogLifecycle lifecycle) {
        return isEnabled ? lifecycle.counts() : Map.of();
    }

    String status(Map<String, String> problems) {
        return failsOnProblem && !problems.isEmpty() ? "DOWN" : "UP";
    }

    /** Spring Boot fails to start if a group names a missing indicator, so a disabled one then stays, and reports nothing. */
    static final class IndicatorNeeded implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            HealthSettings settings = new HealthSettings(context.getEnvironment());
            return settings.isEnabled || settings.isNamedByGroup;
        }
    }
}
