package io.replicatedlog.cli.calls;

import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A length of time on the command line, like {@code 90d}. */
public final class Age {

    private static final Pattern AGE = Pattern.compile("([0-9]{1,9})([smhd])");
    private static final Map<String, Duration> UNITS = Map.of(
            "s", Duration.ofSeconds(1), "m", Duration.ofMinutes(1), "h", Duration.ofHours(1), "d", Duration.ofDays(1));

    private Age() {}

    public static Duration of(String option, String value, Connection command) {
        Matcher age = AGE.matcher(value);
        if (!age.matches()) {
            throw command.misuse(option + " must be a number and a unit, like 90d, 12h, 30m or 10s");
        }
        return UNITS.get(age.group(2)).multipliedBy(Long.parseLong(age.group(1)));
    }
}
