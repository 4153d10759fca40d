package io.replicatedlog.postgres.service;

import io.replicatedlog.client.service.ClientSettings;
import io.replicatedlog.client.service.ServiceSettings;
import io.replicatedlog.client.service.TableJob;
import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.Schema;
import io.replicatedlog.postgres.mirror.Mirror;
import io.replicatedlog.postgres.outbox.Relay;
import io.replicatedlog.syntax.Age;
import io.replicatedlog.syntax.StreamName;
import io.replicatedlog.syntax.StreamPattern;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.logging.Logger;
import javax.sql.DataSource;

/** Makes the jobs of {@code replicatedlog.outbox.*} and {@code replicatedlog.mirror.*}. {@link java.util.ServiceLoader} finds this class. */
public final class PostgresJobs implements TableJob.Source {

    private static final Logger LOG = Logger.getLogger(TableJob.class.getName());

    private record Described(String name, ServiceSettings settings, Schema schema, BackgroundRun.Plan plan) {}

    @Override
    public List<TableJob> read(ServiceSettings all, Function<String, DataSource> pools) {
        List<TableJob> jobs = new ArrayList<>();
        for (Described job : describe(all)) {
            boolean creates = job.settings().isOn("create", false);
            boolean isEnabled = job.settings().isOn("enabled", true);
            job.settings()
                    .orElse(
                            "data-source",
                            "",
                            name -> Optional.of(name).filter(any -> isEnabled).map(pools))
                    .ifPresent(pool -> jobs.add(new BackgroundRun(
                            job.name(),
                            ClientSettings.builder(all),
                            pool,
                            Optional.of(job.schema()).filter(any -> creates),
                            job.plan())));
        }
        return jobs;
    }

    @Override
    public List<Runnable> tableCreations(ServiceSettings all, Function<String, DataSource> pools) {
        List<Runnable> creations = new ArrayList<>();
        for (Described job : describe(all)) {
            if (job.settings().isOn("create", false) && job.settings().isOn("enabled", true)) {
                creations.add(creation(job.name(), job.schema(), job.settings().orElse("data-source", "", pools)));
            }
        }
        ServiceSettings inbox = all.group("inbox");
        if (inbox.isOn("create", false)) {
            creations.add(creation(
                    "inbox",
                    inbox.orElse("table", "inbox", table -> new Schema("inbox", table)),
                    inbox.orElse("data-source", all.text("outbox.data-source").orElse(""), pools)));
        }
        return creations;
    }

    private static Runnable creation(String name, Schema schema, DataSource pool) {
        return () -> {
            try (Database database = new Database(pool)) {
                if (schema.create(database)) {
                    LOG.info(() -> name + ": Created the table " + schema.table());
                }
            } catch (SQLException | RuntimeException e) {
                String cause = e instanceof SQLException sql ? Database.cause(sql) : e.getMessage();
                LOG.warning(() -> name + ": Cannot create the table " + schema.table() + " yet: " + cause);
            }
        };
    }

    private static List<Described> describe(ServiceSettings all) {
        List<Described> described = new ArrayList<>();
        if (all.text("outbox.name").isPresent()) {
            described.add(outbox(all.group("outbox")));
        }
        ServiceSettings mirrors = all.group("mirror");
        mirrors.groupsWith("streams").forEach(name -> described.add(mirror(name, mirrors.group(name))));
        return described;
    }

    private static Described outbox(ServiceSettings settings) {
        Schema schema = settings.orElse("table", "outbox", table -> new Schema("outbox", table));
        Relay.Settings relay = new Relay.Settings(
                settings.required("name", name -> endOfStream(Relay.RECEIPTS, name)),
                settings.optional("keep", text -> Age.of(text).unambiguous()),
                false,
                OptionalLong.empty(),
                settings.isOn("pin", false) ? Relay.Pin.REQUIRED : Relay.Pin.IF_POSSIBLE);
        return new Described(
                "outbox:" + relay.name(),
                settings,
                schema,
                (log, database, notes) -> new Relay(log, database, schema, relay, notes));
    }

    private static Described mirror(String name, ServiceSettings settings) {
        Schema schema = settings.orElse("table", name, table -> new Schema("mirror", table));
        Mirror.Settings mirror = new Mirror.Settings(
                settings.required("streams", PostgresJobs::streams),
                settings.orElse("consumer", name, consumer -> endOfStream("consumer:", consumer)),
                Optional.empty(),
                true);
        return new Described(
                "mirror:" + name,
                settings,
                schema,
                (log, database, notes) -> new Mirror(log, database, schema, mirror, notes));
    }

    private static String endOfStream(String prefix, String name) {
        if (!StreamName.isValid(prefix + name)) {
            throw new IllegalArgumentException("The stream " + prefix + "NAME must have " + StreamName.ALLOWED);
        }
        return name;
    }

    private static String streams(String text) {
        if (!StreamPattern.of(text).isValid()) {
            throw new IllegalArgumentException("Expected a stream, or a prefix with * behind it");
        }
        return text;
    }
}
