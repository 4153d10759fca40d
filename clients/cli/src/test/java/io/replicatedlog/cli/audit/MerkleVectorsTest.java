package io.replicatedlog.cli.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.replicatedlog.ProjectRoot;
import jakarta.json.Json;
import jakarta.json.JsonArray;
import jakarta.json.JsonObject;
import jakarta.json.JsonReader;
import jakarta.json.JsonString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The public vectors of transparency-dev/merkle. They have a licence of their own, so {@code -Dmerkle.vectors} names their folder. */
@Tag("exhaustive")
class MerkleVectorsTest {

    private static final String VECTORS = System.getProperty("merkle.vectors", "");

    @Test
    void shouldGiveTheExpectedResultForEachVector() throws IOException {
        assumeFalse(VECTORS.isEmpty(), "The public test vectors are absent; name their folder with -Dmerkle.vectors");
        try (Stream<Path> files = Files.walk(ProjectRoot.resolve(VECTORS).toRealPath())) {
            assertThat(files.filter(file -> file.toString().endsWith(".json")))
                    .hasSize(196)
                    .allSatisfy(file -> {
                        try (JsonReader reader = Json.createReader(Files.newBufferedReader(file))) {
                            JsonObject vector = reader.readObject();
                            assertThat(isAccepted(vector)).isNotEqualTo(vector.getBoolean("wantErr"));
                        }
                    });
        }
    }

    private static boolean isAccepted(JsonObject vector) {
        List<byte[]> proof = vector.get("proof") instanceof JsonArray hashes
                ? hashes.getValuesAs((JsonString hash) -> Base64.getDecoder().decode(hash.getString()))
                : List.of();
        if (vector.containsKey("leafIdx")) {
            return Proofs.isIncluded(
                    hash(vector, "leafHash"),
                    number(vector, "leafIdx"),
                    proof,
                    number(vector, "treeSize"),
                    hash(vector, "root"));
        }
        return Proofs.isConsistent(
                number(vector, "size1"), hash(vector, "root1"), proof, number(vector, "size2"), hash(vector, "root2"));
    }

    private static byte[] hash(JsonObject vector, String name) {
        return Base64.getDecoder().decode(vector.getString(name, ""));
    }

    private static long number(JsonObject vector, String name) {
        return vector.getJsonNumber(name).longValue();
    }
}
