<?xml version="1.0" encoding="UTF-8"?>
<ruleset name="Replicated Log" xmlns="http://pmd.sourceforge.net/ruleset/2.0.0">
  <description>Rules that find faults. The formatter decides about style.</description>

  <rule ref="category/java/errorprone.xml/AvoidDecimalLiteralsInBigDecimalConstructor"/>
  <rule ref="category/java/errorprone.xml/BrokenNullCheck"/>
  <rule ref="category/java/errorprone.xml/CheckSkipResult"/>
  <rule ref="category/java/errorprone.xml/ComparisonWithNaN"/>
  <rule ref="category/java/errorprone.xml/DontUseFloatTypeForLoopIndices"/>
  <rule ref="category/java/errorprone.xml/EmptyCatchBlock">
    <properties>
      <property name="allowCommentedBlocks" value="true"/>
    </properties>
  </rule>
  <rule ref="category/java/errorprone.xml/EqualsNull"/>
  <rule ref="category/java/errorprone.xml/IdempotentOperations"/>
  <rule ref="category/java/errorprone.xml/JumbledIncrementer"/>
  <rule ref="category/java/errorprone.xml/MisplacedNullCheck"/>
  <rule ref="category/java/errorprone.xml/OverrideBothEqualsAndHashcode"/>
  <rule ref="category/java/errorprone.xml/ReturnFromFinallyBlock"/>
  <rule ref="category/java/errorprone.xml/UnconditionalIfStatement"/>
  <rule ref="category/java/errorprone.xml/UselessPureMethodCall"/>
  <rule ref="category/java/errorprone.xml/UseEqualsToCompareStrings"/>
  <rule ref="category/java/multithreading.xml/DontCallThreadRun"/>
  <rule ref="category/java/multithreading.xml/DoubleCheckedLocking"/>
  <rule ref="category/java/multithreading.xml/UnsynchronizedStaticFormatter"/>
  <rule ref="category/java/bestpractices.xml/UnusedAssignment"/>
  <rule ref="category/java/bestpractices.xml/UnusedLocalVariable"/>
  <rule ref="category/java/bestpractices.xml/UnusedPrivateField"/>

  <!-- The files of release 0.2.0 are exempt, in any folder. Add no name. -->
  <exclude-pattern>(?x) .*/(
    AccessControlIT | AckRounds | AckRoundsTest | Acknowledgement | Allocations | ApiForTestsIT | Append | AppendBenchmark |
    AppendCondition | AppendConditionTest | AppendDeadlines | AppendDeadlinesTest | AppendForwarder | AppendForwarderTest | AppendMeters |
    AppendOptions | AppendOptionsTest | AppendPermits | AppendRequest | AppendRequestTest | AppendResource | AppendStreams | Appended |
    Appender | AppenderEndTest | AppenderFixture | AppenderLimitsTest | AppenderStreamsTest | AppenderTest | AppendingClient | Appends |
    AppendsThroughFaultsTest | ApplicationExecutor | ArchitectureTest | Archive | ArchiveApplication | ArchiveLog | ArchiveResource |
    Attempt | Backoff | BackoffTest | BackupCommand | BackupFile | BackupReader | BackupResource | BackupSource | BackupStream |
    BackupTest | BadRequestProblem | Batch | BatchDelay | BatchDelayTest | BatchTest | BenchmarkIT | BillOfMaterialsIT | BitFlip |
    BlankRecords | BodyHeap | BodyReader | BodyReaderTest | Call | CallSize | CallSizeTest | CallTest | CallTimeout | Callbacks |
    CallbacksTest | CheckedText | Checker | CheckerTest | CleanBetweenTestsIT | ClientBenchmark | ClientIT | ClientThreads | Clock |
    ClosedConnections | ClosedConnectionsTest | Closing | Cluster | ClusterDocuments | ClusterResource | ClusterScriptIT |
    ClusterScriptTest | ClusterSecret | ClusterSecretTest | ClusterState | Command | CommittedOffset | CommittedOffsetTest | ComposeIT |
    ConfigurationException | ConfigurationIT | ConfigurationPageTest | ConfiguredNamesTest | ConsoleHeaders | ConsoleIT | ContentEncoding |
    CorruptRecordException | Damage | DamagedBackupException | DamagedFiles | DamagedRecordException | DamagedSegment | DataDirectory |
    Delivered | DeliveredEntries | DeliveredEntriesTest | DeliveredStreamEntries | DeliveredStreamEntriesTest | DirectoryDisk |
    DirectoryDiskTest | Disk | DiskFaults | DiskFile | DiskSpace | DiskTroubleIT | DocumentsIT | DocumentsTest | DurabilityIT |
    DurableMarker | EchoResource | Election | ElectionMeters | ElectionResult | ElectionTest | EndMovedException | EntriesResource | Entry |
    EntryJson | Epoch | EpochGuard | EtcdCluster | EventClient | EventConnection | EventParser | EventParserTest | EventStream |
    EventStreamTest | EventStreams | EventsBenchmark | ExpiredEntries | ExpiredEntriesTest | FailoverBenchmark | FailoverIT | Failure |
    FailureLatch | FailureTest | FakeMember | FakeNode | FakePeer | Fault | FaultLab | FaultLabIT | FaultSchedule | FaultyLink |
    FaultyPlace | FaultyPlaceIT | FileErrors | FileErrorsTest | FileLimit | FileLimitTest | FileTail | Follower | Following |
    FollowingTest | ForceFaults | ForwardBatcher | ForwardBatcherTest | ForwardingLog | FromNodes | GroupCommit | GroupCommitTest |
    GrowthBenchmark | HandlerSubscriber | Health | Heartbeat | HeartbeatClient | HeartbeatClients | Heartbeats | HeartbeatsTest | History |
    Holdings | HoldingsTest | HookedLog | HttpApiTest | HttpClients | HttpNode | HttpTransport | IdempotencyLinearizabilityTest |
    IdempotencyWindow | IdempotencyWindowTest | Identity | IdentityFile | IdentityFileTest | IdentityStore | IdentityTest | InMemoryLog |
    InMemoryLogLinearizabilityTest | InMemoryLogTest | IntactRecords | InterruptedLog | Invariants | JakartaClientIT | JavaApiTest |
    JetStreamCluster | JsonBody | JsonBodyTest | JsonProviderTest | JvmOptionsTest | KafkaCluster | KeptName | KeyReader | KeyReaderTest |
    KeyStores | Kind | KustomizationTest | LanguageIT | LastRelease | LastReleaseIT | LaterPart | Leadership | LeadershipHistory |
    LeadershipHistoryTest | LeadershipTransfer | LeadershipTransferTest | Level | LibertyCluster | LibertyNode | LinearizableReads |
    LinearizableReadsTest | Liveness | Load | LocalizedNames | LocalizedNamesTest | Log | LogClient | LogClientAppendTest |
    LogClientBuilder | LogClientProducer | LogClientReadTest | LogClientTest | LogComparison | LogConcurrencyContract | LogContract |
    LogEvent | LogException | LogFullException | LogInvariants | LogLinearizabilityContract | LogLines | LogModelContract | LogPages |
    LogPosition | LogReader | LogReadiness | LogRecovery | LogReplacedException | LogStartContract | LogStream | LogStreamTest | LogWriter |
    LonePrimaryIT | LossLimit | Machine | ManualExecutor | ManualTime | MatchedLog | Member | MemberChanges | MemberHealth |
    MemberHealthTest | MemberNodes | Members | MembersIT | MembersTest | Membership | MembershipTest | MemoryStorageIT | MessageBatch |
    MessageJson | MessageJsonTest | MessagesResource | Metrics | MetricsIT | MismatchException | MisspelledSettings |
    MisspelledSettingsTest | Mutant | MutantTest | NamedStreams | NamedStreamsTest | NetworkFaults | NoSpaceErrors | NoSpaceException |
    NoThreadTest | Node | NodeAuthentication | NodeClock | NodeConfig | NodeConfigProducer | NodeConfigReader | NodeConfigReaderTest |
    NodeDisk | NodeFactory | NodeIds | NodeIdsTest | NodeLiveness | NodeNamespace | NodeReadiness | NodeRequest | NodeStartup |
    NodeThreads | NodeUrl | Nodes | NotAcknowledgedException | NotConfirmedException | NotTakenOverException | Note | NoteFile |
    NumberReader | NumberWriter | OpenApiTest | OperationTest | Operations | Operator | OrdersApplication | OrdersResource |
    OutcomeUnknownException | PackagesTest | Page | Part | Pause | Peer | PeerClient | PeerCluster | PeerConnection | PeerConnectionIT |
    PeerConnections | PeerCopies | PeerProcesses | PeersBenchmark | PendingAppends | PendingAppendsLinearizabilityTest |
    PendingAppendsModelTest | PendingAppendsRaceTest | PendingAppendsTest | PendingReads | PendingReadsTest | PlainMessages |
    PlainMessagesTest | PlatformProblem | Position | PositionTest | PreVote | PreVoteRequest | PreVoteTest | PreparedLog | PrimaryClient |
    PrimaryEpoch | PrimaryLog | PrimaryLogEpochTest | PrimaryLogKeysTest | PrimaryLogReadTest | PrimaryLogRefillTest | PrimaryLogTest |
    PrimaryLogTrimTest | PrintLog | Problem | ProblemDocument | ProblemMapper | ProblemMapperTest | ProblemType | ProblemTypeTest |
    ProcessEndedError | ProcessFaults | ProcessUsage | Progress | ProgressIT | ProgressLines | ProgressLinesTest | ProgressTest |
    Promotion | PublishedClientIT | Query | Quiet | Quorum | QuorumTest | QuorumWatch | QuorumWatchTest | RawHttp | ReactiveStreamsTest |
    ReadIndex | ReadLevel | ReadOnlyMode | ReadOnlyModeTest | ReadParameters | ReadView | ReadableEnd | ReadableEndTest | ReadingClient |
    ReadingIT | Reasons | Receiver | Recipe | RecordFormat | RecordFormatTest | RecordWindow | RecordedCallsTest | RecordedData | Records |
    RecordsTest | Recovery | RecoveryReport | Refill | RefusedException | RefusingExecutor | Relay | ReleasedList | RemoteNode |
    RenewableTls | RenewableTlsTest | ReorderBuffer | ReorderBufferTest | Repair | RepairIT | RepairSource | ReplaceMachinesIT |
    ReplacedLogDetector | Replica | ReplicaDurabilityTest | ReplicaEpochTest | ReplicaFixture | ReplicaRefillTest | ReplicaRefusalTest |
    ReplicaReopeningTest | ReplicaRepairTest | ReplicaTest | ReplicaTrimTest | ReplicaVoteTest | ReplicateRequest | ReplicateRequestTest |
    ReplicateResource | ReplicatedLogApplication | ReplicatedLogException | ReplicatedLogNode | ReplicatedLogNodeTest | Replication |
    ReplicationBean | ReplicationBlock | ReplicationInvariants | ReplicationMeters | ReplicationProgress | ReplicationProgressFailureTest |
    ReplicationProgressTest | ReplicationRefusedException | ReplicationTest | Reply | ReplyJson | RequestBodies | RequestBodiesTest |
    Requests | RestClientTls | RestClients | Restore | RetainedBytesTest | Retention | RetentionTest | RetentionWarning |
    RetentionWarningTest | RetryingExecutor | RetryingExecutorTest | RetryingIT | Role | RollingUpgradeIT | Route | RouteTest | Run |
    SampleBatch | SampleCandidate | SampleMembers | SampleNode | SampleNodes | SamplePrimary | SampleRecords | SampleReplication |
    SampleReplicator | SampleStreams | SampleTraces | Save | SaveTest | Scheduler | ScriptedNodes | SecondaryAppends | SecondaryIT |
    SecondaryReplicator | SecondaryReplicatorFencingTest | SecondaryReplicatorTest | Seeds | Segment | SegmentIndex | SegmentRepair |
    SegmentScan | SegmentedLog | SegmentedLogCheckTest | SegmentedLogCrashTest | SegmentedLogDamageTest | SegmentedLogFailureTest |
    SegmentedLogHungDiskTest | SegmentedLogIntactRecordsTest | SegmentedLogLinearizabilityTest | SegmentedLogPartialDamageTest |
    SegmentedLogRecoveryTest | SegmentedLogRepairTest | SegmentedLogSmallDiskTest | SegmentedLogTest | SegmentedLogTrimTest |
    SegmentedLogTrimmedDamageTest | SegmentedLogUnreadableSectorTest | Segments | SentEntries | SentEntriesTest | Serial | ServerTls |
    ServerWithEcho | SettingsIT | SettingsTest | SharedCluster | ShortBody | Shutdown | ShutdownTest | SimulatedDisk | SimulatedFile |
    Simulation | SimulationTest | SmallHeapTest | Soak | Stage | Start | StateGauges | StoppedNodeIT | Storage | StorageBenchmark |
    StorageChange | StorageConfig | StorageException | StorageFailureIT | StorageTest | StoredDataTest | StreamIndex | StreamIndexTest |
    StreamMovedException | StreamName | StreamSummary | StreamTails | StreamTailsTest | StreamsBenchmark | StreamsIT | StreamsResource |
    Subscriptions | SystemTime | TakeOver | TakeOverHistoriesTest | TakeOverTest | TestingApiSwitch | TestingClient | TestingResource |
    Text | ThisLog | ThreeNodesIT | Time | TlsIT | TokenGracePeriod | Tokens | TooManyReadersException | Torture | TraceCollector |
    TracedAppends | TracedAppendsTest | Tracing | TracingIT | Transport | TrimIT | TrimResource | TrimmedException | Truncation |
    TruncationTest | TutorialIT | UnaskedPeer | UnavailableException | UnreadParameters | UntrimmedLog | VirtualTime | Vote | VoteRequest |
    VoteSummary | VoteSummaryTest | VoteTally | VoteTallyCombinationsTest | VoteTallyRecoveryTest | VoteTallyTest | Voters |
    WaitingClients | WaitingReaders | WaitingReadersTest | WakeableTask | WakeableTaskTest | WatchedDisk | Window |
    Wire | WireJson | WireJsonTest | WiringIT | WriteConcern | WriteQuorum | WriteQuorumTest | Wrk | WrongClusterIT |
    WrongConfigurationTest | module-info | package-info
    )\.java</exclude-pattern>
</ruleset>
