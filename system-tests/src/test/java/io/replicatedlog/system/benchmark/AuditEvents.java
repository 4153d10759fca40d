package io.replicatedlog.system.benchmark;

import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;

/** The audit trail of 2,000 tenants with 50 users each. An event has about 264 bytes and a random id, and follows from its offset. */
record AuditEvents(long count) {

    /** This tenant has 40 events, all in the oldest fiftieth of the log. */
    static final String QUIET = "quiet";

    static final int OF_QUIET = 40;

    /** This tenant has one event in 1,000. */
    static final String RARE = "rare";

    private static final List<String> TYPES =
            List.of("document.viewed", "document.changed", "session.started", "role.granted", "export.created");

    record Event(String tenant, String stream, UUID id, String json) {}

    long ofRare() {
        return count / 1_000;
    }

    Event at(long offset) {
        SplittableRandom random = new SplittableRandom(new SplittableRandom(offset).nextLong());
        String tenant = tenantAt(offset, random);
        String user = "user-" + random.nextInt(50);
        UUID id = new UUID(random.nextLong(), random.nextLong());
        String json = "{\"id\":\"" + id + "\",\"type\":\"" + TYPES.get(random.nextInt(TYPES.size()))
                + "\",\"tenant\":\"" + tenant + "\",\"actor\":{\"id\":\"" + user + "\",\"ip\":\"10.0."
                + random.nextInt(256) + "." + random.nextInt(256) + "\"},\"resource\":{\"kind\":\"document\",\"id\":"
                + random.nextInt(1_000_000) + "},\"at\":\"" + Instant.ofEpochMilli(1_700_000_000_000L + 37 * offset)
                + "\",\"outcome\":\"success\",\"client\":\"web/4.2\"}";
        return new Event(tenant, tenant + ":" + user, id, json);
    }

    private String tenantAt(long offset, SplittableRandom random) {
        if (offset % 1_000 == 500) {
            return RARE;
        }
        long step = count / 50 / OF_QUIET;
        return offset % step == 1 && offset / step < OF_QUIET ? QUIET : "t" + random.nextInt(2_000);
    }
}
