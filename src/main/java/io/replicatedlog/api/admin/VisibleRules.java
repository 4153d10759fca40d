package io.replicatedlog.api.admin;

import io.replicatedlog.access.Rights;
import io.replicatedlog.settings.StreamRules;
import io.replicatedlog.syntax.StreamPattern;
import java.util.List;

/** The rules for streams that a token may see, as in the settings. */
record VisibleRules(StreamRules all, Rights rights) {

    List<String> protect() {
        return all.protect().stream()
                .filter(streams -> rights.seesRule(StreamPattern.of(streams)))
                .toList();
    }

    List<String> expire() {
        return all.expire().stream()
                .filter(rule -> rights.seesRule(rule.streams()))
                .map(StreamRules.Expire::toString)
                .toList();
    }

    /** {@code null} for an unlimited token. It does not reveal whether any rule is hidden. */
    Boolean filtered() {
        return rights.isLimited() ? Boolean.TRUE : null;
    }
}
