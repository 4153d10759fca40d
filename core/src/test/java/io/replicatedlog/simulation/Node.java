package io.replicatedlog.simulation;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.election.Leadership;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.log.Log;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.streams.FaultyStore;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/** A node of the product, {@link ReplicatedLogNode}, on a machine that can fail. */
final class Node {

    final Member member;
    final Machine machine;
    final NodeDisk disk;
    final ReplicationInvariants replicationInvariants;
    final HeartbeatInvariants heartbeatInvariants;
    final LogInvariants logInvariants;
    final StreamInvariants streamInvariants;
    final ErasureInvariants erasureInvariants;
    private final UntrimmedLog untrimmedLog;
    private final NodeFactory factory;
    private final Cluster cluster;
    private final Run run;

    /** The present process, or the last one. */
    private ReplicatedLogNode process;

    /** The members as this node last knew them. */
    private Optional<Members> members = Optional.empty();

    private Runnable afterTruncation = () -> {};

    Node(String name, Cluster cluster, Run run) {
        this.member = new Member(URI.create("http://" + name + ":8080"));
        this.machine = new Machine(name, run);
        this.disk = machine.disk;
        this.untrimmedLog = new UntrimmedLog(cluster.archive);
        this.factory = new NodeFactory(this, cluster, run);
        this.cluster = cluster;
        this.run = run;
        this.replicationInvariants = new ReplicationInvariants(this, run.invariants);
        this.heartbeatInvariants = new HeartbeatInvariants(this, run);
        this.logInvariants = new LogInvariants(this, cluster, run);
        this.streamInvariants = new StreamInvariants(this, cluster.archive, run);
        this.erasureInvariants = new ErasureInvariants(this, cluster.archive, run);
    }

    /** Starts a process if none runs. The process ends at once if its disk fails. */
    void startIfDown() {
        if (isUp()) {
            return;
        }
        try {
            process = factory.create();
        } catch (ProcessEndedError e) {
            return;
        }
        machine.start();
        machine.every(run.pace.storageCheckMs(), disk::checkStorage);
        machine.execute(machine.incarnation(), process::start);
        disk.checkFilesIfDamaged();
    }

    /** Sets an action that runs each time the node has truncated its log. The action may end the process. */
    void afterEachTruncation(Runnable action) {
        afterTruncation = action;
    }

    void truncated() {
        afterTruncation.run();
    }

    /** Runs after each step of the run: the disk of a machine that is down cannot be read. */
    void afterStep() {
        if (isUp()) {
            rememberMembers();
            run.invariants.check(() -> cluster.archive.update(log(), committed(), run.time.nowMs()));
            logInvariants.check();
            replicationInvariants.checkEpoch();
            replicationInvariants.checkSoleMember();
            logInvariants.checkNoFalseAlarm();
        }
    }

    /** Records the log that this node shows to its readers. */
    void observe() {
        run.invariants.check(() -> {
            // A log below the start of another one is replaced in several steps, between which the process may end.
            if (isUp() && !disk.isDamaged() && log().end() >= cluster.archive.highestStart()) {
                List<String> readable = messages(readableEnd(ReadLevel.LOCAL));
                run.history().isThere(readable.stream().filter(Attempt::isRule).toList());
                run.history().shows(machine.name, readable);
                List<String> committed = readable.subList(0, (int) readableEnd(ReadLevel.COMMITTED));
                run.history().commits(machine.name, committed);
                if (run.kind == Kind.STREAMS) {
                    streamInvariants.check(committed);
                }
                if (run.kind.erases()) {
                    erasureInvariants.checkReads();
                }
            }
        });
    }

    /** Sets {@code replicatedlog.recovery-answers=0} for all later starts. */
    void permitRecovery() {
        factory.permitRecovery();
        replicationInvariants.recoveryPermitted();
    }

    /** Changes a setting for all later starts. An empty value removes it. */
    void configure(String property, Object value) {
        factory.given.put(property, value);
    }

    /** Lets the present task wait for fsyncs, if the disk is slow. */
    void fsync(int count) {
        machine.slowDisk.fsync(count, process.replica());
    }

    void fsync(Log log) {
        machine.slowDisk.fsync(log, process.replica());
    }

    /** Lets the present task wait for the replica's monitor, if another task holds it during an fsync. */
    void awaitReplica() {
        if (process != null) {
            machine.slowDisk.awaitMonitor(process.replica());
        }
    }

    // --- faults

    /** Kills the process. The disk keeps all writes. */
    void kill() {
        machine.kill();
        processEnded(Fault.PROCESS_KILLED);
    }

    /** Stops the machine. The disk may lose writes that were not forced. */
    void stopMachine() {
        machine.kill();
        disk.loseUnforcedWrites();
        processEnded(Fault.MACHINE_STOPPED);
    }

    void loseStorage() {
        machine.kill();
        disk.loseEverything();
        members = Optional.empty();
        storageLost();
        processEnded(Fault.STORAGE_LOST);
    }

    /** Replaces the disk by its older copy. */
    void rollBackDisk() {
        disk.rollBack();
        machine.kill();
        storageLost();
        processEnded(Fault.STORAGE_ROLLED_BACK);
    }

    private void storageLost() {
        erasureInvariants.storageLost();
        logInvariants.storageLost();
        replicationInvariants.storageLost();
        run.history().storageLost(machine.name);
    }

    private void processEnded(Fault fault) {
        run.history().restarted(machine.name);
        run.count(fault);
    }

    /** Flips a bit on the disk. Until the repair, the node may lose uncommitted entries, and show fewer committed ones. */
    void flipBit() {
        if (disk.flipBit()) {
            erasureInvariants.storageLost();
            logInvariants.storageLost();
            run.history().storageLost(machine.name);
            processEnded(Fault.BIT_FLIPPED);
        }
    }

    /** Empties, shortens or deletes one of the files. */
    void harmFile() {
        List<String> names = disk.files().list();
        if (!names.isEmpty()) {
            disk.harm(
                    names.get(run.random.nextInt(names.size())),
                    FileHarm.values()[run.random.nextInt(FileHarm.values().length)]);
            storageLost();
            processEnded(Fault.FILE_HARMED);
        }
    }

    // --- the state

    /** The parts of the product. */
    ReplicatedLogNode process() {
        return process;
    }

    FaultyStore streamIndex() {
        return factory.streamIndex;
    }

    FaultyStore keyIndex() {
        return factory.keyIndex;
    }

    /** The outcomes of the elections that this node has started. */
    List<Leadership.Outcome> elections() {
        return factory.elections;
    }

    boolean isUp() {
        return machine.isUp();
    }

    boolean isPrimary() {
        return isUp() && process.primaryLog().isEstablished();
    }

    boolean acceptsAppends() {
        return isPrimary() && disk.readOnlyMode().reason().isEmpty();
    }

    Log log() {
        return disk.storage().log();
    }

    Identity identity() {
        return disk.storage().identity().load();
    }

    long committed() {
        return disk.storage().committed().get();
    }

    /** The messages below an offset, also those that this node has trimmed. */
    List<String> messages(long end) {
        return untrimmedLog.messages(log(), end);
    }

    long readableEnd(ReadLevel level) {
        return process.readers().end(level);
    }

    /** Returns whether this node has followed a primary, or was one. */
    boolean knowsLog() {
        return isUp() && identity().currentEpoch().isPresent();
    }

    /** The members as this node knows them, or knew them before its process ended. */
    List<Node> members() {
        rememberMembers();
        return members.stream()
                .flatMap(list -> list.list().stream())
                .map(cluster::node)
                .toList();
    }

    private void rememberMembers() {
        if (knowsLog()) {
            members = identity().members();
        }
    }

    /** The node that this node takes for the primary. */
    Optional<Node> primary() {
        return isUp() ? identity().primary().map(url -> cluster.node(new Member(url))) : Optional.empty();
    }

    /** Describes the state, to find the cause of a failure. */
    String describe() {
        return "\n" + this + " "
                + (isUp()
                        ? process.leadership().role() + " " + identity() + " end " + log().end() + " "
                                + disk.readOnlyMode().reason().orElse("accepts appends")
                        : "is down");
    }

    @Override
    public String toString() {
        return machine.name;
    }
}
