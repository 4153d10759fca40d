package io.replicatedlog.identity;

import static java.util.stream.Collectors.joining;

import java.net.URI;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The members and learners of a log. Members count for {@code w}, quorum and elections; learners only receive the log.
 * The first primary makes the first list; each primary may change it by one node at a time. Every node stores the
 * newest list that it has received. Immutable.
 *
 * @param version the list with the higher version counts
 * @param ids the members in order, each with its node id at the time when it became one; empty if that was unknown
 * @param learners with their node ids; empty if unknown
 */
public record Members(Version version, Map<Member, Optional<UUID>> ids, Map<Member, Optional<UUID>> learners) {

    /** The largest number of members and learners of a log. */
    public static final int MOST = 50;

    /** An empty list, older than any list of a primary. */
    public static final Members NONE = of(List.of());

    /** The list of a standby node that was restored from a backup, until it hears of the members. */
    public static final Members UNHEARD_OF = new Members(new Version(0, 1), Map.of());

    /** The epoch in the version of a site's first list, until a primary takes it over. */
    private static final long BEFORE_ELECTION = 1;

    private static final char LEARNER = '+';

    /**
     * The version of a list.
     *
     * @param turn raised whenever the log leaves a site, so that the new site's list outranks every epoch of the old one
     * @param epoch in which the list was made or taken over
     * @param counter the number of changes
     */
    public record Version(int turn, long epoch, long counter) implements Comparable<Version> {

        /** The version of a list from the configuration. */
        public static final Version NONE = new Version(0, 0);

        /** A version in a log that has never left its first site. */
        public Version(long epoch, long counter) {
            this(0, epoch, counter);
        }

        @Override
        public int compareTo(Version other) {
            return Comparator.comparingInt(Version::turn)
                    .thenComparingLong(Version::epoch)
                    .thenComparingLong(Version::counter)
                    .compare(this, other);
        }

        /** The text form: the numbers, separated by dots, without a turn of 0. */
        @Override
        public String toString() {
            return (turn == 0 ? "" : turn + ".") + epoch + "." + counter;
        }

        /**
         * Parses the text form.
         *
         * @throws IllegalArgumentException if the text is not a result of {@link #toString}
         */
        public static Version parse(String text) {
            int first = text.indexOf('.');
            int last = Math.max(0, text.lastIndexOf('.'));
            boolean hasTurn = first >= 0 && first < last;
            Version version = new Version(
                    hasTurn ? Integer.parseInt(text.substring(0, first)) : 0,
                    Long.parseLong(text.substring(hasTurn ? first + 1 : 0, last)),
                    Long.parseLong(text.substring(last + 1)));
            if (!version.toString().equals(text)) {
                throw new IllegalArgumentException("Invalid version of a list of members: " + text);
            }
            return version;
        }
    }

    public Members {
        ids = new LinkedHashMap<>(ids); // keeps the order
        learners = new LinkedHashMap<>(learners);
    }

    /** A list without learners. */
    public Members(Version version, Map<Member, Optional<UUID>> ids) {
        this(version, ids, Map.of());
    }

    /** Creates a list from the configuration, without a version and node ids. */
    public static Members of(List<URI> urls) {
        Map<Member, Optional<UUID>> ids = new LinkedHashMap<>();
        urls.forEach(url -> ids.put(new Member(url), Optional.empty()));
        return new Members(Version.NONE, ids);
    }

    /** The list that ends this one's turn, and names no successor. */
    public Members fenced() {
        return new Members(new Version(turn() + 1, 0, 0), Map.of());
    }

    /** The first list of the next site. It outranks {@link #fenced} too, which an operator may have caused at the same time. */
    public Members succeededBy(Map<Member, Optional<UUID>> site) {
        return new Members(new Version(turn() + 2, BEFORE_ELECTION, 0), site);
    }

    public int turn() {
        return version.turn();
    }

    public boolean isFenced() {
        return turn() > 0 && ids.isEmpty();
    }

    /** Returns whether some node has won an election with this list. */
    public boolean hasHadPrimary() {
        return version.epoch() > BEFORE_ELECTION;
    }

    /** The members, in order. */
    public List<Member> list() {
        return List.copyOf(ids.keySet());
    }

    /** All members but this one, in order. */
    public List<Member> without(Member self) {
        return list().stream().filter(member -> !member.equals(self)).toList();
    }

    public boolean contains(Member member) {
        return ids.containsKey(member);
    }

    public boolean isLearner(Member member) {
        return learners.containsKey(member);
    }

    public boolean isMemberOrLearner(Member node) {
        return contains(node) || isLearner(node);
    }

    /** The nodes to which the primary replicates: all other members, then the learners. */
    public List<Member> receivers(Member primary) {
        return Stream.concat(without(primary).stream(), learners.keySet().stream())
                .toList();
    }

    public boolean isNewerThan(Members other) {
        return version.compareTo(other.version) > 0;
    }

    /** The member or learner that had this node id when it was listed; empty if there was none. */
    public Optional<Member> withId(UUID node) {
        return Stream.concat(ids.entrySet().stream(), learners.entrySet().stream())
                .filter(known -> known.getValue().equals(Optional.of(node)))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /**
     * Returns whether this storage has been a member since the log was created, and the list has not changed since.
     * Such a storage has not lost acknowledged entries, unless it knows of a loss itself.
     */
    public boolean lists(UUID node) {
        return version.counter() == 0 && ids.containsValue(Optional.of(node));
    }

    /** The same nodes, in a list of a higher epoch. */
    public Members inEpoch(long epoch) {
        return new Members(new Version(version.turn(), epoch, version.counter()), ids, learners);
    }

    /**
     * Adds a learner.
     *
     * @param node its node id; empty if unknown
     */
    public Members learning(Member learner, Optional<UUID> node) {
        Map<Member, Optional<UUID>> more = new LinkedHashMap<>(learners);
        more.put(learner, node);
        return new Members(next(), ids, more);
    }

    /** Makes a learner a member. */
    public Members joined(Member learner) {
        Map<Member, Optional<UUID>> members = new LinkedHashMap<>(ids);
        members.put(learner, learners.get(learner));
        Map<Member, Optional<UUID>> fewer = new LinkedHashMap<>(learners);
        fewer.remove(learner);
        return new Members(next(), members, fewer);
    }

    /** Removes a member or learner. */
    public Members left(Member leaving) {
        Map<Member, Optional<UUID>> members = new LinkedHashMap<>(ids);
        members.remove(leaving);
        Map<Member, Optional<UUID>> fewer = new LinkedHashMap<>(learners);
        fewer.remove(leaving);
        return new Members(next(), members, fewer);
    }

    /** The list that follows one with a single member, when that member has another URL. */
    public Members movedTo(Member sole, UUID node) {
        return new Members(next(), Map.of(sole, Optional.of(node)));
    }

    private Version next() {
        return new Version(version.turn(), version.epoch(), version.counter() + 1);
    }

    /** The text form, on one line: the version, then each URL with its node id. A plus sign precedes learners. */
    public String text() {
        return Stream.concat(
                        Stream.of(version.toString()),
                        Stream.concat(
                                ids.entrySet().stream().map(Members::word),
                                learners.entrySet().stream().map(learner -> LEARNER + word(learner))))
                .collect(joining(" "));
    }

    private static String word(Map.Entry<Member, Optional<UUID>> member) {
        return member.getKey() + member.getValue().map(id -> "#" + id).orElse("");
    }

    /**
     * Parses the text form.
     *
     * @throws IllegalArgumentException if the text is not a result of {@link #text}
     */
    public static Members parse(String text) {
        String[] words = text.split(" ", -1);
        Map<Member, Optional<UUID>> ids = new LinkedHashMap<>();
        Map<Member, Optional<UUID>> learners = new LinkedHashMap<>();
        for (int i = 1; i < words.length; i++) {
            boolean isLearner = words[i].indexOf(LEARNER) == 0;
            String word = isLearner ? words[i].substring(1) : words[i];
            int id = word.indexOf('#');
            URI url = URI.create(id < 0 ? word : word.substring(0, id));
            if (url.getHost() == null) {
                throw new IllegalArgumentException("Invalid list of members: " + text);
            }
            (isLearner ? learners : ids)
                    .put(
                            new Member(url),
                            id < 0 ? Optional.empty() : Optional.of(UUID.fromString(word.substring(id + 1))));
        }
        Members members = new Members(Version.parse(words[0]), ids, learners);
        if (!members.text().equals(text)) {
            throw new IllegalArgumentException("Invalid list of members: " + text);
        }
        return members;
    }
}
