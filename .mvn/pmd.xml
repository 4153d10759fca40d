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

  <!-- The files of release 0.2.0 are exempt, by package and name, in any module. Add no name. -->
  <exclude-pattern>(?x) .*/(
    io/replicatedlog/( ArchitectureTest | ConfiguredNamesTest | DocumentsTest | ReplicatedLogNode | ReplicatedLogNodeTest | Seeds ) |
    io/replicatedlog/api/( ConsoleHeaders | FromNodes | NodeAuthentication | OpenApiTest | Operations | PlatformProblem | ProblemMapper |
      ProblemMapperTest | ReplicatedLogApplication | UnreadParameters ) |
    io/replicatedlog/api/admin/( ClusterDocuments | ClusterResource | ClusterState | MemberNodes | PrimaryClient | Promotion |
      TrimResource ) |
    io/replicatedlog/api/append/( AppendCondition | AppendConditionTest | AppendMeters | AppendRequest | AppendRequestTest |
      AppendResource | Appends | EchoResource | JsonBodyTest | PlainMessages | PlainMessagesTest | SecondaryAppends ) |
    io/replicatedlog/api/forward/( AppendForwarder | AppendForwarderTest | ForwardBatcher | ForwardBatcherTest ) |
    io/replicatedlog/api/peer/( ReplicateRequest | ReplicateRequestTest | ReplicateResource | ReplicationBlock ) |
    io/replicatedlog/api/read/( BackupResource | EntriesResource | EventStream | EventStreamTest | EventStreams | MessagesResource |
      ReadParameters | StreamsResource ) |
    io/replicatedlog/backup/( BackupFile | BackupReader | BackupSource | BackupTest | DamagedBackupException | FileTail |
      LaterPart | Part | ProgressLines | ProgressLinesTest | Restore | RetentionWarning | RetentionWarningTest | Save | SaveTest ) |
    io/replicatedlog/checker/( Checker | CheckerTest | History ) |
    io/replicatedlog/client/( AppendOptions | AppendOptionsTest | AppendPermits | Appended | Appender | AppenderEndTest | AppenderFixture |
      AppenderLimitsTest | AppenderStreamsTest | AppenderTest | AppendsThroughFaultsTest | Call | CallTest | CallbacksTest |       EventParserTest | Follower |
      Following | FollowingTest | HandlerSubscriber | HttpNode | JsonProviderTest | Level | LogClient | LogClientAppendTest |
      LogClientBuilder | LogClientReadTest | LogClientTest | LogException | LogReader | LogReplacedException | LogStream |
      LogStreamTest | LogWriter | MessageBatch | MessageJsonTest | OutcomeUnknownException | Position | PositionTest |
      ReactiveStreamsTest | RefusedException | ReplyJson | RouteTest | ScriptedNodes | UnavailableException | VirtualTime | WriteConcern ) |
    io/replicatedlog/client/cdi/( ApplicationExecutor | LogClientProducer | LogReadiness ) |
    io/replicatedlog/client/internal/events/( EventConnection | EventParser ) |
    io/replicatedlog/client/internal/http/( HttpTransport | NodeRequest | Nodes | ProblemDocument | Reply | Route | TokenGracePeriod |
      Transport ) |
    io/replicatedlog/client/internal/json/( MessageJson ) |
    io/replicatedlog/client/internal/threads/( Callbacks | ClientThreads | Serial | Stage | SystemTime | Time ) |
    io/replicatedlog/configuration/( JvmOptionsTest | MisspelledSettings | MisspelledSettingsTest | NodeConfigProducer ) |
    io/replicatedlog/election/( Election | ElectionTest | FakeMember | ForwardingLog | Leadership | LeadershipHistory |
      LeadershipHistoryTest | LeadershipTransfer | LeadershipTransferTest | LinearizableReads | LinearizableReadsTest | MemberChanges |
      Membership | MembershipTest | NotTakenOverException | PreVote | PreVoteTest | RecoveryReport | SampleCandidate | SampleMembers |
      SampleNode | TakeOver | TakeOverHistoriesTest | TakeOverTest | VoteSummary | VoteSummaryTest | VoteTally | VoteTallyCombinationsTest |
      VoteTallyRecoveryTest | VoteTallyTest | Voters ) |
    io/replicatedlog/health/( NodeLiveness | NodeReadiness ) |
    io/replicatedlog/heartbeat/( Health | Heartbeat | Heartbeats | HeartbeatsTest | MemberHealth | MemberHealthTest | NodeIds |
      NodeIdsTest | Quorum | QuorumTest | QuorumWatch | QuorumWatchTest ) |
    io/replicatedlog/http/( BadRequestProblem | BodyReader | BodyReaderTest | ClosedConnections | ClosedConnectionsTest | ContentEncoding |
      JsonBody | Problem | ProblemType | ProblemTypeTest | Query | RequestBodies | RequestBodiesTest | Requests | ShortBody | Shutdown |
      ShutdownTest | SmallHeapTest | WaitingClients ) |
    io/replicatedlog/identity/( CheckedText | Epoch | Holdings | HoldingsTest | Identity | IdentityFile | IdentityFileTest | IdentityStore |
      IdentityTest | LogPosition | Member | Members | MembersTest | Vote ) |
    io/replicatedlog/kube/( KustomizationTest ) |
    io/replicatedlog/lifecycle/( NodeStartup ) |
    io/replicatedlog/log/( CorruptRecordException | Entry | InMemoryLog | InMemoryLogLinearizabilityTest | InMemoryLogTest | Log |
      LogConcurrencyContract | LogContract | LogFullException | LogLinearizabilityContract | LogModelContract | LogStartContract |
      NoSpaceException | RecordFormat | RecordFormatTest | Records | RecordsTest | ReplicatedLogException | SampleRecords |
      StorageException | TrimmedException ) |
    io/replicatedlog/log/disk/( DirectoryDisk | DirectoryDiskTest | Disk | DiskFile | FileErrors | FileErrorsTest | NoSpaceErrors |
      SimulatedDisk | SimulatedFile ) |
    io/replicatedlog/log/segments/( BlankRecords | Damage | DamagedFiles | DamagedRecordException | DamagedSegment | DiskSpace |
      DurableMarker | FailureLatch | IntactRecords | KeptName | LocalizedNames | LocalizedNamesTest | LogRecovery | ReadView |
      RecordWindow | Repair | RepairSource | Segment | SegmentIndex | SegmentRepair | SegmentScan | SegmentedLog | SegmentedLogCheckTest |
      SegmentedLogCrashTest | SegmentedLogDamageTest | SegmentedLogFailureTest | SegmentedLogHungDiskTest | SegmentedLogIntactRecordsTest |
      SegmentedLogLinearizabilityTest | SegmentedLogPartialDamageTest | SegmentedLogRecoveryTest | SegmentedLogRepairTest |
      SegmentedLogSmallDiskTest | SegmentedLogTest | SegmentedLogTrimTest | SegmentedLogTrimmedDamageTest |
      SegmentedLogUnreadableSectorTest | Segments | Start | Truncation | TruncationTest ) |
    io/replicatedlog/metrics/( ElectionMeters | ReplicationMeters | StateGauges ) |
    io/replicatedlog/mutants/( Mutant ) |
    io/replicatedlog/peers/( CallTimeout | HeartbeatClient | HeartbeatClients | HttpClients | PeerClient | PeerConnection |
      PeerConnectionIT | PeerConnections | RestClients ) |
    io/replicatedlog/primary/( AckRounds | AckRoundsTest | Append | AppendDeadlines | AppendDeadlinesTest | AppendStreams |
      BatchDelay | BatchDelayTest | ElectionResult | EndMovedException | FakePeer | GroupCommit | GroupCommitTest |
      IdempotencyLinearizabilityTest | ManualExecutor | NoThreadTest | PendingAppends | PendingAppendsLinearizabilityTest |
      PendingAppendsModelTest | PendingAppendsRaceTest | PendingAppendsTest | PendingReads | PendingReadsTest | PrimaryEpoch | PrimaryLog |
      PrimaryLogEpochTest | PrimaryLogKeysTest | PrimaryLogReadTest | PrimaryLogRefillTest | PrimaryLogTest | PrimaryLogTrimTest |
      Replication | ReplicationProgress | ReplicationProgressFailureTest | ReplicationProgressTest | ReplicationTest | SampleNodes |
      SamplePrimary | SampleReplication | SampleReplicator | SecondaryReplicator | SecondaryReplicatorFencingTest |
      SecondaryReplicatorTest | StreamMovedException | StreamTails | StreamTailsTest | WriteQuorum | WriteQuorumTest ) |
    io/replicatedlog/process/( FileLimit | FileLimitTest ) |
    io/replicatedlog/protocol/( Acknowledgement | Batch | BatchTest | CallSize | CallSizeTest | Failure | FailureTest | MismatchException |
      NotAcknowledgedException | NotConfirmedException | Peer | PositionTest | PreVoteRequest | ReadIndex | RecordedCallsTest |
      ReplicationRefusedException | UnaskedPeer | VoteRequest | WireJson | WireJsonTest ) |
    io/replicatedlog/reading/( CommittedOffset | CommittedOffsetTest | EntryJson | LogPages | ReadLevel | ReadableEnd | ReadableEndTest |
      ReplacedLogDetector | SentEntries | SentEntriesTest | Subscriptions | TooManyReadersException | WaitingReaders |
      WaitingReadersTest ) |
    io/replicatedlog/released/( HttpApiTest | JavaApiTest | OperationTest | RecordedData | ReleasedList | SettingsTest | StoredDataTest |
      Text ) |
    io/replicatedlog/retention/( RetainedBytesTest | Retention | RetentionTest ) |
    io/replicatedlog/runtime/( Liveness | LogLines | ReadOnlyMode | ReadOnlyModeTest | Reasons ) |
    io/replicatedlog/secondary/( EpochGuard | HookedLog | LogComparison | MatchedLog | Refill | ReorderBuffer | ReorderBufferTest |
      Replica | ReplicaDurabilityTest | ReplicaEpochTest | ReplicaFixture | ReplicaRefillTest | ReplicaRefusalTest | ReplicaReopeningTest |
      ReplicaRepairTest | ReplicaTest | ReplicaTrimTest | ReplicaVoteTest | SampleBatch ) |
    io/replicatedlog/settings/( BodyHeap | ClusterSecret | ClusterSecretTest | ConfigurationException | ConfigurationPageTest | NodeConfig |
      NodeConfigReader | NodeConfigReaderTest | NodeUrl | Role | StorageConfig | WrongConfigurationTest ) |
    io/replicatedlog/simulation/( AppendingClient | Archive | Attempt | Cluster | DiskFaults | Fault | FaultSchedule | InterruptedLog |
      Invariants | Kind | LogInvariants | LossLimit | Machine | MutantTest | NetworkFaults | Node | NodeDisk | NodeFactory | Operator |
      ProcessEndedError | ProcessFaults | Quiet | ReadingClient | Recovery | RemoteNode | ReplicationInvariants | Run | Simulation |
      SimulationTest | UntrimmedLog | VirtualTime | Wire ) |
    io/replicatedlog/storage/( BackupStream | DataDirectory | Note | NoteFile | PeerCopies | Storage | StorageChange | StorageTest |
      WatchedDisk ) |
    io/replicatedlog/streams/( NamedStreams | NamedStreamsTest | SampleStreams | StreamIndex | StreamIndexTest | StreamSummary ) |
    io/replicatedlog/syntax/( StreamName ) |
    io/replicatedlog/system/( PackagesTest ) |
    io/replicatedlog/system/benchmark/( Allocations | AppendBenchmark | BenchmarkIT | ClientBenchmark | EtcdCluster | EventsBenchmark |
      FailoverBenchmark | GrowthBenchmark | JetStreamCluster | KafkaCluster | PeerCluster | PeerProcesses | PeersBenchmark | PreparedLog |
      ServerWithEcho | StorageBenchmark | ThisLog | Window | Wrk ) |
    io/replicatedlog/system/console/( ConsoleIT ) |
    io/replicatedlog/system/faults/( FaultLab | FaultLabIT | FaultyLink | FaultyPlace | FaultyPlaceIT | ForceFaults | NodeClock | NodeDisk |
      NodeNamespace | Soak | Torture ) |
    io/replicatedlog/system/fixture/( BitFlip | Closing | Command | EventClient | KeyStores | LastRelease | LibertyCluster | LibertyNode |
      Load | LogClient | Metrics | NumberReader | NumberWriter | Pause | ProcessUsage | RawHttp | SharedCluster | Tokens ) |
    io/replicatedlog/system/operation/( BillOfMaterialsIT | ClusterScriptIT | ClusterScriptTest | ComposeIT | ConfigurationIT |
      DocumentsIT | FakeNode | JakartaClientIT | MetricsIT | PublishedClientIT | Recipe | ReplaceMachinesIT | SettingsIT | TraceCollector |
      TracingIT | TutorialIT ) |
    io/replicatedlog/system/operation/archive/( ArchiveApplication | ArchiveLog | ArchiveResource ) |
    io/replicatedlog/system/operation/orders/( OrdersApplication | OrdersResource ) |
    io/replicatedlog/system/promises/( ApiForTestsIT | CleanBetweenTestsIT | ClientIT | DiskTroubleIT | DurabilityIT | FailoverIT |
      LanguageIT | LastReleaseIT | LonePrimaryIT | MembersIT | MemoryStorageIT | ProgressIT | ReadingIT | RepairIT | RetryingIT |
      RollingUpgradeIT | SecondaryIT | StoppedNodeIT | StorageFailureIT | StreamsIT | ThreeNodesIT | TrimIT | WrongClusterIT ) |
    io/replicatedlog/system/security/( AccessControlIT | TlsIT ) |
    io/replicatedlog/testing/( TestingApiSwitch | TestingClient | TestingResource ) |
    io/replicatedlog/threads/( NodeThreads | RetryingExecutor | RetryingExecutorTest ) |
    io/replicatedlog/time/( Backoff | BackoffTest | Clock | ManualTime | Progress | ProgressTest | RefusingExecutor | Scheduler | WakeableTask |
      WakeableTaskTest ) |
    io/replicatedlog/tls/( RenewableTls | RenewableTlsTest | RestClientTls | ServerTls ) |
    io/replicatedlog/tracing/( SampleTraces | TracedAppends | TracedAppendsTest | Tracing ) |
    io/replicatedlog/wiring/( ReplicationBean | WiringIT ) |
    module/( module-info )
    )\.java</exclude-pattern>
</ruleset>
