package io.replicatedlog.identity;

import static java.util.stream.Collectors.joining;

import io.replicatedlog.log.NoSpaceException;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.TooManyFilesException;
import io.replicatedlog.log.disk.Disk;
import java.io.IOException;
import java.net.URI;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;

/**
 * Stores the {@link Identity} in a small text file that an operator can read: one line for each component, then the
 * CRC-32C of these lines. The file is replaced atomically. A damaged file is an error and never counts as a new node: a
 * new node could help to elect a primary without the entries that it has acknowledged.
 *
 * <p>Thread-safe: written under its own monitor, read without.
 */
public final class IdentityFile implements IdentityStore {

    public static final String NAME = "identity";

    /** The versions have the same lines, and differ in the records of the storage. Releases that would misread those refuse the file. */
    private static final List<String> HEADINGS_BY_RECORDS =
            List.of("replicated-log identity 5", "replicated-log identity 6", "replicated-log identity 7");

    /** Version 7 with the line {@code forks}, or a turn in the version of the members. Earlier releases know neither. */
    private static final String HEADING_WITH_FORKS = "replicated-log identity 8";

    private final Disk disk;
    private final Optional<StorageException> undescribed = Optional.of(StorageException.undescribed());
    private volatile Identity identity;

    /** True if the last write failed; then the file has either the old or the new identity. */
    private boolean inDoubt;

    private volatile Optional<StorageException> failure = Optional.empty();

    private IdentityFile(Disk disk, Identity identity) {
        this.disk = disk;
        this.identity = identity;
    }

    /**
     * Opens the file, or creates it.
     *
     * @param isEmpty whether the log has no entries; only then may the file be missing
     * @param fresh the node id for a new storage
     * @throws StorageException if the file is damaged, or is missing although the log has entries
     * @throws IOException if the disk cannot be read or written
     */
    public static IdentityFile open(Disk disk, boolean isEmpty, UUID fresh) throws IOException {
        Optional<Identity> content = read(disk, isEmpty);
        if (content.isEmpty()) {
            Identity created = Identity.create(fresh);
            create(disk, created);
            return new IdentityFile(disk, created);
        }
        return new IdentityFile(disk, content.get());
    }

    /**
     * Reads the file, and changes none.
     *
     * @param isEmpty as for {@link #open}
     * @return empty if the file is missing
     * @throws StorageException as {@link #open}
     */
    public static Optional<Identity> read(Disk disk, boolean isEmpty) throws IOException {
        Optional<byte[]> stored = disk.read(NAME);
        if (stored.isEmpty() && !isEmpty) {
            throw damaged(disk, "is missing, but the log has entries");
        }
        return stored.map(bytes -> decode(bytes, disk));
    }

    /** Creates or replaces the file; durable on return. */
    public static void create(Disk disk, Identity identity) throws IOException {
        disk.replace(NAME, encode(identity));
    }

    @Override
    public Identity load() {
        return identity;
    }

    @Override
    public synchronized Identity update(UnaryOperator<Identity> change) {
        Identity next = change.apply(identity);
        if (next.equals(identity) && !inDoubt) {
            return next;
        }
        boolean wasInDoubt = inDoubt;
        try {
            inDoubt = true;
            disk.replace(NAME, encode(next));
            inDoubt = false;
            identity = next;
            failure = Optional.empty();
            return next;
        } catch (TooManyFilesException e) {
            inDoubt = wasInDoubt;
            throw StorageException.failed("Cannot write " + disk.locate(NAME), e);
        } catch (Throwable e) {
            boolean isHarmless = e instanceof NoSpaceException && next.equals(identity.committed(next.committed()));
            if (!isHarmless && failure.isEmpty()) {
                failure = undescribed;
            }
            StorageException failed = StorageException.failed("Cannot write " + disk.locate(NAME), e);
            if (!isHarmless) {
                failure = Optional.of(failed);
            }
            throw failed;
        }
    }

    /**
     * Writes the file again if another program has deleted or changed it.
     *
     * @return whether that was needed
     */
    public synchronized boolean restore() throws IOException {
        if (inDoubt || Arrays.equals(disk.read(NAME).orElse(null), encode(identity))) {
            return false;
        }
        disk.requireOwn();
        disk.replace(NAME, encode(identity));
        return true;
    }

    /**
     * The failure of a write, until a later one succeeds. A full disk that only lacks the space for a higher committed
     * offset is no failure: the node works without that offset. Neither is a shortage of file descriptors.
     */
    public Optional<StorageException> failure() {
        return failure;
    }

    private static byte[] encode(Identity identity) {
        Map<String, String> components = new LinkedHashMap<>();
        components.put("node", identity.node().toString());
        identity.vote().ifPresent(vote -> {
            components.put("promised", Long.toString(vote.epoch()));
            components.put("candidate", vote.candidate().toString());
        });
        identity.currentEpoch().ifPresent(currentEpoch -> {
            components.put("log-id", currentEpoch.logId().toString());
            components.put("epoch", Long.toString(currentEpoch.number()));
        });
        identity.primary().ifPresent(primary -> components.put("primary", primary.toString()));
        components.put("committed", Long.toString(identity.committed()));
        components.put("matched", Long.toString(identity.matched()));
        components.put("complete", Boolean.toString(identity.isComplete()));
        identity.members().ifPresent(members -> components.put("members", members.text()));
        String heading = HEADINGS_BY_RECORDS.get(identity.recordVersion() - 1);
        if (!identity.lineage().isEmpty() || identity.turn() > 0) {
            heading = HEADING_WITH_FORKS;
        }
        if (!identity.lineage().isEmpty()) {
            components.put("forks", identity.lineage().toString());
        }
        return CheckedText.encode(heading + "\n"
                + components.entrySet().stream()
                        .map(component -> component.getKey() + " " + component.getValue() + "\n")
                        .collect(joining()));
    }

    private static Identity decode(byte[] content, Disk disk) {
        String lines = CheckedText.decode(content)
                .filter(text -> recordVersion(text) > 0)
                .orElseThrow(() -> damaged(disk, "is damaged or has an unknown version"));
        Map<String, String> components = new LinkedHashMap<>();
        lines.lines().skip(1).filter(line -> !line.isEmpty()).forEach(line -> {
            int space = line.indexOf(' ');
            components.put(line.substring(0, space), line.substring(space + 1));
        });
        return new Identity(
                UUID.fromString(components.get("node")),
                Optional.ofNullable(components.get("candidate"))
                        .map(id -> new Vote(Long.parseLong(components.get("promised")), UUID.fromString(id))),
                Optional.ofNullable(components.get("log-id"))
                        .map(id -> new Epoch(UUID.fromString(id), Long.parseLong(components.get("epoch")))),
                Optional.ofNullable(components.get("primary")).map(URI::create),
                Long.parseLong(components.get("committed")),
                Long.parseLong(components.get("matched")),
                Boolean.parseBoolean(components.get("complete")),
                Optional.ofNullable(components.get("members")).map(Members::parse),
                recordVersion(lines),
                Lineage.parse(components.getOrDefault("forks", "")));
    }

    /** 0 for an unknown heading. */
    private static int recordVersion(String lines) {
        String heading = lines.lines().findFirst().orElse("");
        return HEADING_WITH_FORKS.equals(heading)
                ? HEADINGS_BY_RECORDS.size()
                : 1 + HEADINGS_BY_RECORDS.indexOf(heading);
    }

    private static StorageException damaged(Disk disk, String what) {
        return StorageException.damaged(disk.locate(NAME) + " " + what + ". Move " + disk.locate("") + " away and"
                + " start the node: the other nodes refill it. Restore a backup only if no other node holds the"
                + " log");
    }
}
