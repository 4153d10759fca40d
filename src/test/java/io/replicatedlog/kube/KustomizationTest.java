package io.replicatedlog.kube;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.function.Predicate.not;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicySpec;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.fabric8.openshift.api.model.monitoring.v1.ServiceMonitor;
import io.replicatedlog.identity.Member;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.settings.NodeConfigReader;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that each overlay renders, has only fields that Kubernetes knows, and has valid settings for the application. */
@Tag("exhaustive")
class KustomizationTest {

    private static final Path OVERLAYS = Path.of("kube", "overlays");
    private static final Path MONITORED = Path.of("src", "test", "kube", "monitored");
    private static final Path COMPLETE = MONITORED.resolveSibling("complete");
    private static final Path RESTORING = MONITORED.resolveSibling("restoring");
    private static final Path DATABASES = MONITORED.resolveSibling("databases");
    private static final Path RESTORE = OVERLAYS.resolve("restore");
    private static final Path SECURE = OVERLAYS.resolve("secure");
    private static final Path STANDBY = OVERLAYS.resolve("standby");
    private static final Path BACKUPS_CLAIM = Path.of("kube/components/backup/claim.yaml");
    private static final String NAME = "app.kubernetes.io/name";
    private static final String OUTBOX = "replicated-log-outbox";
    private static final String MIRROR = "replicated-log-mirror";
    private static final int PORT = 8080;

    private final KubernetesSerialization kubernetes = new KubernetesSerialization();

    /** The overlays that create a log without TLS. */
    private static List<Path> overlays() throws IOException {
        try (Stream<Path> folders = Files.list(OVERLAYS)) {
            return Stream.concat(
                            folders.filter(not(List.of(RESTORE, SECURE, STANDBY)::contains))
                                    .sorted(),
                            Stream.of(MONITORED, COMPLETE))
                    .toList();
        }
    }

    private static List<Path> restores() {
        return List.of(RESTORE, RESTORING);
    }

    @Test
    void shouldHaveASmallOverlayAndOneWithFiveNodes() throws IOException {
        assertThat(overlays()).contains(OVERLAYS.resolve("local"), OVERLAYS.resolve("five-nodes"));
    }

    /** {@code kubectl delete -k} deletes all that an overlay renders. */
    @ParameterizedTest
    @MethodSource("overlays")
    void shouldRenderNothingWhoseDeletionLosesAVolume(Path overlay) throws Exception {
        assertThat(render(overlay)).map(HasMetadata::getKind).doesNotContain("PersistentVolumeClaim", "Namespace");
    }

    @Test
    void shouldPassTheGuardsToTheNodes() throws Exception {
        List<HasMetadata> objects = render(MONITORED.resolveSibling("guarded"));

        NodeConfig node = config(objects, named(objects, StatefulSet.class, "replicated-log"), 4);

        assertThat(node.storage().rules().rules())
                .hasToString("[keep forever, protect audit-*, protect consumer:*, protect order-*, protect outbox:*]");
        assertThat(node.forbidsEmptyLog()).isTrue();
    }

    @Test
    void shouldNameEachSiteInTheSettingsOfTheOther() throws Exception {
        List<HasMetadata> active = render(MONITORED.resolveSibling("active"));
        List<HasMetadata> standby = render(STANDBY);

        assertIsSiteBeside(active, standby);
        assertIsSiteBeside(standby, active);
    }

    private static void assertIsSiteBeside(List<HasMetadata> site, List<HasMetadata> other) {
        StatefulSet set = named(site, StatefulSet.class, "replicated-log");
        StatefulSet otherSet = named(other, StatefulSet.class, "replicated-log");
        Service names = named(site, Service.class, set.getSpec().getServiceName());
        String otherNamespace =
                Optional.ofNullable(otherSet.getMetadata().getNamespace()).orElse("default");
        NodeConfig node = config(site, set, 0);

        assertThat(site).allSatisfy(object -> assertThat(unknownFields(object)).isEmpty());
        assertThat(node.url()).hasHost("replicated-log-0." + names.getMetadata().getName());
        assertThat(node.members()).hasSize(set.getSpec().getReplicas()).contains(node.url());
        assertThat(node.sites().other())
                .map(Member::url)
                .isEqualTo(config(other, otherSet, 0).members());
        assertThat(node.forbidsEmptyLog()).isTrue();
        assertThat(set.getSpec().getTemplate().getSpec().getDnsConfig().getSearches())
                .containsExactly(otherNamespace + ".svc.cluster.local");
        assertThat(named(site, NetworkPolicy.class, "replicated-log-sites")
                        .getSpec()
                        .getPolicyTypes())
                .containsExactly("Ingress", "Egress");
    }

    @Test
    void shouldRunEachPodWithItsDirectoryOfInit() throws Exception {
        String manual = Files.readString(Path.of("kube", "README.md"));
        List<HasMetadata> objects = render(SECURE);
        StatefulSet set = named(objects, StatefulSet.class, "replicated-log");
        PodSpec pod = set.getSpec().getTemplate().getSpec();
        Container node = pod.getContainers().get(0);
        int port = node.getPorts().get(0).getContainerPort();

        assertThat(objects)
                .allSatisfy(object -> assertThat(unknownFields(object)).isEmpty());
        assertThat(node.getCommand()).containsExactly("replicated-log", "--config", "/run/nodes/$(POD_NAME)");
        assertThat(node.getEnv())
                .as("no variable overrides node.env")
                .extracting(EnvVar::getName)
                .containsExactly("POD_NAME");
        assertThat(named(
                                objects,
                                ConfigMap.class,
                                node.getEnvFrom().get(0).getConfigMapRef().getName())
                        .getData())
                .containsOnlyKeys("LOG_FORMAT");
        assertThat(List.of(node.getStartupProbe(), node.getLivenessProbe(), node.getReadinessProbe()))
                .allMatch(probe -> "HTTPS".equals(probe.getHttpGet().getScheme()));
        assertThat(all(objects, Service.class))
                .allMatch(service -> service.getSpec().getPorts().get(0).getPort() == port);
        for (int i = 0; i < set.getSpec().getReplicas(); i++) {
            String name = "replicated-log-" + i;
            assertThat(manual).contains("https://" + name + "." + set.getSpec().getServiceName() + ":" + port);
            assertThat(pod.getVolumes())
                    .filteredOn(volume -> volume.getSecret() != null
                            && name.equals(volume.getSecret().getSecretName()))
                    .singleElement()
                    .satisfies(volume -> assertThat(node.getVolumeMounts())
                            .anyMatch(mount -> mount.getName().equals(volume.getName())
                                    && mount.getMountPath().equals("/run/nodes/" + name)));
        }
    }

    @Test
    void shouldLetPrometheusVerifyNodesWithTls() throws Exception {
        List<HasMetadata> objects = render(MONITORED.resolveSibling("secured"));
        String manual = Files.readString(Path.of("kube", "README.md"));

        assertThat(objects)
                .allSatisfy(object -> assertThat(unknownFields(object)).isEmpty());
        assertThat(named(objects, ServiceMonitor.class, "replicated-log")
                        .getSpec()
                        .getEndpoints())
                .singleElement()
                .satisfies(endpoint -> {
                    assertThat(endpoint.getScheme()).isEqualTo("https");
                    assertThat(manual)
                            .contains("--also " + endpoint.getTlsConfig().getServerName() + ",");
                    assertThat(endpoint.getTlsConfig().getCa().getSecret())
                            .extracting("name", "key")
                            .containsExactly("replicated-log-0", "ca.pem");
                });
    }

    @Test
    void shouldBackUpAPlainLogWithoutSecrets() throws Exception {
        List<HasMetadata> objects = render(COMPLETE);
        PodSpec job = backupJob(objects).getSpec();

        assertThat(clientSettings(objects, job))
                .isEqualTo(Map.of("REPLICATEDLOG_URL", "http://replicated-log:" + PORT));
        assertThat(job.getVolumes())
                .allMatch(volume ->
                        volume.getSecret() == null || volume.getSecret().getOptional());
    }

    @Test
    void shouldLetPrometheusScrapeEachNodeOnce() throws Exception {
        List<HasMetadata> objects = render(MONITORED);
        ServiceMonitor monitor = named(objects, ServiceMonitor.class, "replicated-log");

        assertThat(monitor.getSpec().getEndpoints()).singleElement().satisfies(endpoint -> {
            assertThat(endpoint.getPath()).isEqualTo("/metrics");
            assertThat(endpoint.getPort()).isEqualTo("http");
        });
        assertThat(monitor.getSpec().getJobLabel()).isEqualTo("app.kubernetes.io/name");
        assertThat(all(objects, Service.class))
                .filteredOn(service -> service.getMetadata()
                        .getLabels()
                        .entrySet()
                        .containsAll(
                                monitor.getSpec().getSelector().getMatchLabels().entrySet()))
                .extracting(service -> service.getMetadata().getName())
                .containsExactly("replicated-log-nodes");
    }

    @ParameterizedTest
    @MethodSource({"overlays", "restores"})
    void shouldHaveOnlyFieldsThatKubernetesKnows(Path overlay) throws Exception {
        for (HasMetadata object : render(overlay)) {
            assertThat(unknownFields(object))
                    .as("%s %s", object.getKind(), object.getMetadata().getName())
                    .isEmpty();
        }
    }

    @Test
    void shouldDetectAFieldThatKubernetesDoesNotKnow() throws Exception {
        List<HasMetadata> objects = read("""
                apiVersion: v1
                kind: Service
                metadata: {name: x}
                spec:
                  ports: [{port: 8080, targetPrt: http}]
                """);

        assertThat(unknownFields(objects.get(0))).containsExactly("targetPrt");
    }

    @ParameterizedTest
    @MethodSource("overlays")
    void shouldConfigureNodesWithValidSettings(Path overlay) throws Exception {
        List<HasMetadata> objects = render(overlay);
        StatefulSet set = named(objects, StatefulSet.class, "replicated-log");
        List<NodeConfig> nodes = IntStream.range(0, set.getSpec().getReplicas())
                .mapToObj(i -> config(objects, set, i))
                .toList();

        assertThat(nodes).extracting(NodeConfig::createsLog).containsOnlyOnce(true);
        List<URI> urls = nodes.stream().map(NodeConfig::url).toList();
        assertThat(nodes).allSatisfy(node -> assertThat(node.members()).isEqualTo(urls));
        assertThat(urls.get(0)).hasHost("replicated-log-0.replicated-log-nodes").hasPort(PORT);
        assertThat(nodes.get(0).access().isLocalOnly())
                .as("only the overlay for trying it out is open without a decision")
                .isEqualTo(
                        !Files.readString(overlay.resolve("kustomization.yaml")).contains("overlays/local")
                                && !overlay.endsWith("local"));
    }

    @ParameterizedTest
    @MethodSource("overlays")
    void shouldKeepAMajorityWhileNodesAreUpdatedOrDrained(Path overlay) throws Exception {
        List<HasMetadata> objects = render(overlay);
        StatefulSet set = named(objects, StatefulSet.class, "replicated-log");

        assertThat(set.getSpec().getReplicas()).isOdd().isGreaterThan(1);
        assertThat(set.getSpec().getPodManagementPolicy())
                .as("no node waits for another before it starts")
                .isEqualTo("Parallel");
        assertThat(set.getSpec().getUpdateStrategy()).as("one by one").isNull();
        assertThat(named(objects, PodDisruptionBudget.class, "replicated-log")
                        .getSpec()
                        .getMaxUnavailable()
                        .getIntVal())
                .as("all nodes but one stay")
                .isEqualTo(1);
    }

    @ParameterizedTest
    @MethodSource("overlays")
    void shouldSelectOnlyTheNodes(Path overlay) throws Exception {
        List<HasMetadata> objects = render(overlay);
        StatefulSet set = named(objects, StatefulSet.class, "replicated-log");
        Map<String, String> node = set.getSpec().getTemplate().getMetadata().getLabels();
        Service clients = named(objects, Service.class, "replicated-log");
        Service names = named(objects, Service.class, set.getSpec().getServiceName());

        assertSelects(set.getSpec().getSelector().getMatchLabels(), node);
        assertSelects(clients.getSpec().getSelector(), node);
        assertThat(clients.getSpec().getPublishNotReadyAddresses()).isNull();
        assertSelects(names.getSpec().getSelector(), node);
        assertThat(names.getSpec().getClusterIP()).isEqualTo("None");
        assertThat(names.getSpec().getPublishNotReadyAddresses()).isTrue();
        assertThat(named(objects, NetworkPolicy.class, "replicated-log")
                        .getSpec()
                        .getPodSelector()
                        .getMatchLabels())
                .containsExactly(Map.entry(NAME, "replicated-log"));
        assertThat(named(objects, PodDisruptionBudget.class, "replicated-log")
                        .getSpec()
                        .getSelector()
                        .getMatchLabels())
                .containsExactly(Map.entry(NAME, "replicated-log"));
        all(objects, Service.class)
                .forEach(service -> assertThat(service.getSpec().getPorts()).allSatisfy(port -> {
                    assertThat(port.getPort()).isEqualTo(PORT);
                    assertThat(port.getTargetPort().getStrVal()).isEqualTo("http");
                }));
    }

    @ParameterizedTest
    @MethodSource("overlays")
    void shouldProbeExistingPathsAndRestrictTheNodes(Path overlay) throws Exception {
        for (StatefulSet set : all(render(overlay), StatefulSet.class)) {
            PodSpec pod = set.getSpec().getTemplate().getSpec();
            Container node = pod.getContainers().get(0);
            assertProbe(node.getStartupProbe(), "/health/started");
            assertProbe(node.getLivenessProbe(), "/health/started");
            assertProbe(node.getReadinessProbe(), "/api/v1/ready");
            assertThat(node.getPorts()).singleElement().satisfies(port -> {
                assertThat(port.getName()).isEqualTo("http");
                assertThat(port.getContainerPort()).isEqualTo(PORT);
            });
            assertThat(pod.getSecurityContext().getRunAsNonRoot()).isTrue();
            assertThat(pod.getAutomountServiceAccountToken()).isFalse();
            SecurityContext allowed = node.getSecurityContext();
            assertThat(allowed.getReadOnlyRootFilesystem()).isTrue();
            assertThat(allowed.getAllowPrivilegeEscalation()).isFalse();
            assertThat(allowed.getCapabilities().getDrop()).containsExactly("ALL");
            assertThat(node.getResources().getLimits()).containsKey("memory");
            assertThat(node.getVolumeMounts())
                    .extracting(mount -> mount.getMountPath())
                    .contains("/data", "/run/secrets/replicated-log", "/logs", "/tmp");
            assertThat(set.getSpec().getVolumeClaimTemplates())
                    .extracting(claim -> claim.getMetadata().getName())
                    .containsExactly("data");
        }
    }

    @ParameterizedTest
    @MethodSource("overlays")
    void shouldMountTheSecretThatTheManualReplaces(Path overlay) throws Exception {
        String manual = Files.readString(Path.of("kube", "README.md"));
        PodSpec pod = named(render(overlay), StatefulSet.class, "replicated-log")
                .getSpec()
                .getTemplate()
                .getSpec();

        assertThat(pod.getVolumes())
                .filteredOn(volume -> volume.getSecret() != null)
                .singleElement()
                .satisfies(volume -> assertThat(manual)
                        .contains("kubectl create secret generic "
                                + volume.getSecret().getSecretName() + " --from"));
    }

    @ParameterizedTest
    @MethodSource("restores")
    void shouldRestoreIntoTheClaimOfTheFirstNodeWhileNoNodeRuns(Path overlay) throws Exception {
        List<HasMetadata> objects = render(overlay);
        StatefulSet set = named(objects, StatefulSet.class, "replicated-log");
        PersistentVolumeClaim template = set.getSpec().getVolumeClaimTemplates().get(0);
        String first = template.getMetadata().getName() + "-replicated-log-0";
        PodSpec job = restoreJob(objects).getSpec();

        assertThat(set.getSpec().getReplicas()).isZero();
        assertThat(config(objects, set, 0).createsLog()).isTrue();
        assertThat(named(objects, PersistentVolumeClaim.class, first).getSpec()).isEqualTo(template.getSpec());
        assertThat(job.getContainers().get(0).getCommand())
                .containsExactly("replicated-log", "restore", "/backups/$(FILE)", "/data");
        assertThat(claimAt(job, "/data")).isEqualTo(first);
    }

    @Test
    void shouldRestoreFromTheClaimOfTheBackupsAndWriteNoBackupMeanwhile() throws Exception {
        List<HasMetadata> objects = render(RESTORING);
        String claim = claimAt(backupJob(objects).getSpec(), "/backups");

        assertThat(claimAt(restoreJob(objects).getSpec(), "/backups")).isEqualTo(claim);
        assertThat(named(read(Files.readString(BACKUPS_CLAIM)), PersistentVolumeClaim.class, claim)
                        .getMetadata()
                        .getLabels())
                .as("a restore deletes the claims with the nodes' label")
                .doesNotContainEntry(NAME, "replicated-log");
        assertThat(named(objects, CronJob.class, "replicated-log-backup")
                        .getSpec()
                        .getSuspend())
                .isTrue();
    }

    @Test
    void shouldRunCommandsWithTheImageAndRestrictionsOfTheNodesButNotWithTheirLabel() throws Exception {
        List<HasMetadata> objects = render(RESTORING);
        PodSpec pod = podOfNodes(objects).getSpec();

        List<PodTemplateSpec> commands =
                List.of(backupJob(objects), restoreJob(objects), podOf(objects, OUTBOX), podOf(objects, MIRROR));

        assertThat(commands).allSatisfy(job -> {
            assertThat(job.getMetadata().getLabels()).doesNotContainEntry(NAME, "replicated-log");
            assertThat(job.getSpec().getSecurityContext()).isEqualTo(pod.getSecurityContext());
            assertThat(job.getSpec().getAutomountServiceAccountToken()).isFalse();
            assertThat(job.getSpec().getContainers()).singleElement().satisfies(container -> {
                assertThat(container.getImage()).isEqualTo("registry.example/replicated-log:7");
                assertThat(container.getSecurityContext())
                        .isEqualTo(pod.getContainers().get(0).getSecurityContext());
            });
        });
    }

    @Test
    void shouldLeaveTheUserAndTheGroupsOfEveryPodToOpenShift() throws Exception {
        List<HasMetadata> objects = render(MONITORED.resolveSibling("openshift"));

        assertThat(List.of(
                        podOfNodes(objects),
                        backupJob(objects),
                        restoreJob(objects),
                        podOf(objects, OUTBOX),
                        podOf(objects, MIRROR)))
                .extracting(pod -> pod.getSpec().getSecurityContext())
                .allSatisfy(context -> assertThat(context)
                        .extracting("runAsUser", "runAsGroup", "fsGroup", "runAsNonRoot")
                        .containsExactly(null, null, null, true));
        assertThat(named(objects, NetworkPolicy.class, "replicated-log")
                        .getSpec()
                        .getEgress()
                        .get(1)
                        .getPorts())
                .extracting(port -> port.getProtocol() + " " + port.getPort().getIntVal())
                .contains("UDP 5353", "TCP 5353");
    }

    @Test
    void shouldSpreadTheNodesOverZonesWithoutNeedingAny() throws Exception {
        PodTemplateSpec pod = podOfNodes(render(COMPLETE));

        assertThat(pod.getSpec().getTopologySpreadConstraints()).singleElement().satisfies(spread -> {
            assertThat(spread)
                    .extracting("topologyKey", "maxSkew", "whenUnsatisfiable")
                    .containsExactly("topology.kubernetes.io/zone", 1, "ScheduleAnyway");
            assertSelects(
                    spread.getLabelSelector().getMatchLabels(),
                    pod.getMetadata().getLabels());
        });
    }

    private static PodTemplateSpec podOfNodes(List<HasMetadata> objects) {
        return named(objects, StatefulSet.class, "replicated-log").getSpec().getTemplate();
    }

    @Test
    void shouldLetABackupReachTheNodes() throws Exception {
        List<HasMetadata> objects = render(COMPLETE);
        Map<String, String> job = backupJob(objects).getMetadata().getLabels();
        NetworkPolicySpec ofNodes =
                named(objects, NetworkPolicy.class, "replicated-log").getSpec();
        NetworkPolicySpec ofJob =
                named(objects, NetworkPolicy.class, "replicated-log-backup").getSpec();

        assertThat(ofNodes.getIngress().get(0).getFrom())
                .anySatisfy(peer -> assertThat(job)
                        .containsAllEntriesOf(peer.getPodSelector().getMatchLabels()));
        assertSelects(ofJob.getPodSelector().getMatchLabels(), job);
        assertThat(ofJob.getEgress()).as("the nodes and the name service").isEqualTo(ofNodes.getEgress());
    }

    @Test
    void shouldLetNodesFetchTheKeysOfAPublicIssuer() throws Exception {
        NetworkPolicySpec policy = named(render(COMPLETE), NetworkPolicy.class, "replicated-log-token-keys")
                .getSpec();

        assertThat(policy.getPodSelector().getMatchLabels()).containsExactly(Map.entry(NAME, "replicated-log"));
        assertThat(policy.getEgress()).singleElement().satisfies(rule -> {
            assertThat(rule.getTo()).as("any address").isEmpty();
            assertThat(rule.getPorts())
                    .extracting(port -> port.getPort().getIntVal())
                    .containsExactly(443);
        });
    }

    @Test
    void shouldRunTheOutboxAndTheMirrorOnAPlainLogWithoutFiles() throws Exception {
        List<HasMetadata> objects = render(COMPLETE);
        PodSpec outbox = podOf(objects, OUTBOX).getSpec();
        PodSpec mirror = podOf(objects, MIRROR).getSpec();

        assertThat(outbox.getContainers().get(0).getCommand())
                .containsExactly("replicated-log", "outbox", "shop", "--pin");
        assertThat(mirror.getContainers().get(0).getCommand())
                .containsExactly("replicated-log", "mirror", "orders", "order-*");
        assertThat(List.of(outbox, mirror)).allSatisfy(pod -> {
            assertThat(clientSettings(objects, pod))
                    .isEqualTo(Map.of("REPLICATEDLOG_URL", "http://replicated-log:" + PORT));
            assertThat(pod.getVolumes()).allMatch(volume -> volume.getSecret().getOptional());
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {OUTBOX, MIRROR})
    void shouldGiveACommandItsOwnSecretsAndARenewableToken(String name) throws Exception {
        List<HasMetadata> objects = render(DATABASES);
        PodSpec pod = podOf(objects, name).getSpec();
        Container command = pod.getContainers().get(0);
        int port = named(objects, Service.class, "replicated-log")
                .getSpec()
                .getPorts()
                .get(0)
                .getPort();

        assertThat(command.getEnvFrom().get(1).getSecretRef().getName()).isEqualTo(name + "-settings");
        assertThat(pod.getVolumes().get(0).getSecret().getSecretName()).isEqualTo(name + "-files");
        assertThat(command.getVolumeMounts()).singleElement().satisfies(mount -> {
            assertThat(mount.getSubPath()).as("a subPath is never updated").isNull();
            assertThat(clientSettings(objects, pod))
                    .containsOnly(
                            Map.entry("REPLICATEDLOG_URL", "https://replicated-log:" + port),
                            Map.entry("REPLICATEDLOG_CACERT", mount.getMountPath() + "/ca.pem"),
                            Map.entry("REPLICATEDLOG_TOKEN_FILE", mount.getMountPath() + "/token"));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {OUTBOX, MIRROR})
    void shouldLetACommandReachTheNodesAndItsDatabase(String name) throws Exception {
        List<HasMetadata> objects = render(DATABASES);
        Map<String, String> pod = podOf(objects, name).getMetadata().getLabels();
        NetworkPolicySpec ofNodes =
                named(objects, NetworkPolicy.class, "replicated-log").getSpec();
        NetworkPolicySpec policy = named(objects, NetworkPolicy.class, name).getSpec();

        assertThat(pod).containsEntry(NAME, name);
        assertSelects(
                named(objects, Deployment.class, name).getSpec().getSelector().getMatchLabels(), pod);
        assertSelects(policy.getPodSelector().getMatchLabels(), pod);
        assertThat(ofNodes.getIngress().get(0).getFrom())
                .anySatisfy(peer -> assertThat(pod)
                        .containsAllEntriesOf(peer.getPodSelector().getMatchLabels()));
        assertThat(policy.getPolicyTypes()).containsExactly("Ingress", "Egress");
        assertThat(policy.getIngress()).isEmpty();
        assertThat(policy.getEgress())
                .containsAll(ofNodes.getEgress())
                .filteredOn(not(ofNodes.getEgress()::contains))
                .singleElement()
                .satisfies(rule -> assertThat(rule.getPorts())
                        .extracting(port -> port.getPort().getIntVal())
                        .containsExactly(5432));
    }

    @Test
    void shouldLeaveACommandRoomForItsHeapAndForJava() throws Exception {
        long needed = 128L << 20;
        int percent = Integer.parseInt(Files.readString(Path.of("distribution/container/replicated-log"))
                .replaceFirst("(?s).*MaxRAMPercentage=(\\d+).*", "$1"));
        Container command =
                podOf(render(DATABASES), OUTBOX).getSpec().getContainers().get(0);
        long limit = command.getResources()
                .getLimits()
                .get("memory")
                .getNumericalAmount()
                .longValue();

        assertThat(limit * percent / 100).as("the heap").isBetween(needed, limit - needed);
    }

    private static PodTemplateSpec podOf(List<HasMetadata> objects, String deployment) {
        return named(objects, Deployment.class, deployment).getSpec().getTemplate();
    }

    private static Map<String, String> clientSettings(List<HasMetadata> objects, PodSpec pod) {
        String name =
                pod.getContainers().get(0).getEnvFrom().get(0).getConfigMapRef().getName();
        return named(objects, ConfigMap.class, name).getData();
    }

    private static PodTemplateSpec backupJob(List<HasMetadata> objects) {
        return named(objects, CronJob.class, "replicated-log-backup")
                .getSpec()
                .getJobTemplate()
                .getSpec()
                .getTemplate();
    }

    private static PodTemplateSpec restoreJob(List<HasMetadata> objects) {
        return named(objects, Job.class, "replicated-log-restore").getSpec().getTemplate();
    }

    private static String claimAt(PodSpec pod, String path) {
        return pod.getContainers().get(0).getVolumeMounts().stream()
                .filter(mount -> mount.getMountPath().equals(path))
                .flatMap(mount -> pod.getVolumes().stream()
                        .filter(volume -> volume.getName().equals(mount.getName())))
                .map(volume -> volume.getPersistentVolumeClaim().getClaimName())
                .findFirst()
                .orElseThrow(() -> new AssertionError("no claim at " + path));
    }

    private static void assertProbe(Probe probe, String path) {
        assertThat(probe.getHttpGet().getPath()).isEqualTo(path);
        assertThat(probe.getHttpGet().getPort().getStrVal()).isEqualTo("http");
    }

    private static void assertSelects(Map<String, String> selector, Map<String, String> labels) {
        assertThat(selector).containsKey(NAME);
        assertThat(labels).containsAllEntriesOf(selector);
    }

    /** The configuration that the application reads from the environment of the pod with this ordinal. */
    private static NodeConfig config(List<HasMetadata> objects, StatefulSet set, int ordinal) {
        Container node = set.getSpec().getTemplate().getSpec().getContainers().get(0);
        Map<String, String> environment = new HashMap<>();
        node.getEnvFrom()
                .forEach(from -> environment.putAll(
                        named(objects, ConfigMap.class, from.getConfigMapRef().getName())
                                .getData()));
        for (EnvVar variable : node.getEnv()) {
            String pod = set.getMetadata().getName() + "-" + ordinal;
            environment.put(
                    variable.getName(),
                    variable.getValueFrom() == null ? variable.getValue().replace("$(POD_NAME)", pod) : pod);
        }
        return new NodeConfigReader(
                        property -> Optional.ofNullable(environment.get(property))
                                .or(() -> Optional.ofNullable(environment.get(
                                        property.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_")))),
                        1 << 30,
                        type -> false)
                .read();
    }

    private static <T extends HasMetadata> List<T> all(List<HasMetadata> objects, Class<T> kind) {
        return objects.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    private static <T extends HasMetadata> T named(List<HasMetadata> objects, Class<T> kind, String name) {
        return all(objects, kind).stream()
                .filter(object -> object.getMetadata().getName().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + kind.getSimpleName() + " " + name));
    }

    private static List<String> unknownFields(HasMetadata object) {
        List<String> unknown = new ArrayList<>();
        collect(object, unknown);
        return unknown;
    }

    /** Every model returns its unknown fields from {@code getAdditionalProperties}. */
    private static void collect(Object model, List<String> unknown) {
        if (model instanceof Iterable<?> several) {
            several.forEach(each -> collect(each, unknown));
        } else if (model instanceof Map<?, ?> several) {
            several.values().forEach(each -> collect(each, unknown));
        } else if (model != null && model.getClass().getName().startsWith("io.fabric8.")) {
            for (Method getter : model.getClass().getMethods()) {
                if (getter.getParameterCount() == 0
                        && getter.getName().startsWith("get")
                        && !getter.getName().equals("getClass")) {
                    try {
                        Object value = getter.invoke(model);
                        if (getter.getName().equals("getAdditionalProperties")) {
                            ((Map<?, ?>) value).keySet().forEach(field -> unknown.add((String) field));
                        } else {
                            collect(value, unknown);
                        }
                    } catch (ReflectiveOperationException e) {
                        throw new AssertionError(e);
                    }
                }
            }
        }
    }

    private List<HasMetadata> render(Path overlay) throws IOException, InterruptedException {
        Process kubectl;
        try {
            kubectl = new ProcessBuilder("kubectl", "kustomize", overlay.toString())
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
        } catch (IOException e) {
            assumeTrue(false, "kubectl is installed");
            throw e;
        }
        String yaml = new String(kubectl.getInputStream().readAllBytes(), UTF_8);
        assertThat(kubectl.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThat(kubectl.exitValue()).isZero();
        return read(yaml);
    }

    private List<HasMetadata> read(String yaml) {
        List<HasMetadata> objects = new ArrayList<>();
        for (String document : yaml.split("(?m)^---$")) {
            objects.add(kubernetes.unmarshal(document));
        }
        assertThat(objects).isNotEmpty();
        return objects;
    }
}
