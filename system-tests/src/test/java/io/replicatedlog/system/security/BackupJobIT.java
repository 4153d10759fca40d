package io.replicatedlog.system.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.SecretVolumeSource;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SharedSecuredCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs the backup job of {@code kube/} against nodes with TLS, with the variables and files that its pod would have. */
@ExtendWith(SharedSecuredCluster.class)
@OutsidePrograms
class BackupJobIT {
    @TempDir
    private Path root;

    private List<HasMetadata> objects;

    @Test
    void shouldBackUpUnderTheSecureOverlay(SecuredCluster cluster) throws IOException {
        assumeTrue(Command.succeeds("kubectl", "kustomize", "--help"), "needs kubectl");
        KubernetesSerialization yaml = new KubernetesSerialization();
        objects = Stream.of(new Program("kubectl", "kustomize", "src/test/kube/secured")
                        .output()
                        .split("(?m)^---$"))
                .map(document -> yaml.<HasMetadata>unmarshal(document))
                .toList();
        PodSpec pod = named(CronJob.class, "replicated-log-backup")
                .getSpec()
                .getJobTemplate()
                .getSpec()
                .getTemplate()
                .getSpec();
        Container container = pod.getContainers().get(0);
        SecuredCluster.Member node = cluster.awaitPrimary();
        assertThat(node.admin().append("saved-over-tls", 3, 10_000).status()).isEqualTo(200);

        mountVolumes(pod, Map.of("replicated-log-0", cluster.stores.directory().resolve("localhost-" + node.port())));
        Map<String, String> variables = variables(container, cluster.tokens.of("log-backup"));
        assertThat(variables).containsEntry("REPLICATEDLOG_URL", "https://replicated-log:8443");
        Path backups = Path.of(root + container.getWorkingDir());
        Program job = new Program(container.getCommand().toArray(String[]::new)).in(backups);
        variables.forEach((name, value) -> job.with(name, value.startsWith("/") ? root + value : value));
        job.with("REPLICATEDLOG_URL", node.url())
                .with("PATH", Program.installJar(root) + ":" + System.getenv("PATH"))
                .output();

        assertThat(Program.jar("read", "--backup", "newest.backup").in(backups).output())
                .contains("saved-over-tls");
    }

    private Map<String, String> variables(Container container, String token) {
        Map<String, String> variables = new HashMap<>();
        container
                .getEnvFrom()
                .forEach(from -> variables.putAll(
                        named(ConfigMap.class, from.getConfigMapRef().getName()).getData()));
        for (EnvVar variable : container.getEnv()) {
            String value = variable.getValueFrom() == null ? variable.getValue() : token;
            variables.put(
                    variable.getName(),
                    value.startsWith("$(") ? variables.get(value.substring(2, value.length() - 1)) : value);
        }
        return variables;
    }

    private void mountVolumes(PodSpec pod, Map<String, Path> secrets) throws IOException {
        for (VolumeMount mount : pod.getContainers().get(0).getVolumeMounts()) {
            Path directory = Files.createDirectories(Path.of(root + mount.getMountPath()));
            SecretVolumeSource secret = pod.getVolumes().stream()
                    .filter(volume -> volume.getName().equals(mount.getName()))
                    .findFirst()
                    .orElseThrow()
                    .getSecret();
            if (secret != null) {
                assertThat(secret.getItems())
                        .as("no key of the node")
                        .map(KeyToPath::getKey)
                        .containsExactly("ca.pem");
                KeyToPath item = secret.getItems().get(0);
                Files.copy(
                        secrets.get(secret.getSecretName()).resolve(item.getKey()), directory.resolve(item.getPath()));
            }
        }
    }

    private <T extends HasMetadata> T named(Class<T> kind, String name) {
        return objects.stream()
                .filter(object -> kind.isInstance(object)
                        && name.equals(object.getMetadata().getName()))
                .map(kind::cast)
                .findFirst()
                .orElseThrow();
    }
}
