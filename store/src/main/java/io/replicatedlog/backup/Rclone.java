package io.replicatedlog.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A folder in a bucket, which the program {@code rclone} reaches. All names are those of files in the directory.
 *
 * @param folder a path of rclone, with a slash at its end
 */
record Rclone(Path directory, String folder) {

    /** The S3 error code of a server that has no versions, and so cannot list any. */
    private static final String NO_VERSIONS = "NotImplemented";

    private static final String MODIFIED = "immutable file modified";

    private record Result(int status, String output) {}

    /** Uploads the files that the folder lacks, except dotfiles. Fails if another one differs. */
    void add(List<String> except) throws IOException {
        Result result =
                run(except, "copy", "--immutable", "--checksum", "--exclude", ".*", "--exclude-from", "-", source());
        Optional<String> differs =
                result.output.lines().filter(line -> line.contains(MODIFIED)).findFirst();
        if (result.status != 0 && differs.isPresent()) {
            throw new IOException(
                    "The upload to " + folder + " has found a file that differs from the local one. Run check on the"
                            + " archive. If that passes, delete the file in the bucket, and otherwise download it. rclone says: "
                            + differs.get());
        }
        require(result);
    }

    void overwrite(List<String> names) throws IOException {
        if (!names.isEmpty()) {
            require(run(names, "copy", "--checksum", "--files-from", "-", source()));
        }
    }

    /** A bucket with versions only hides the files. */
    void delete(List<String> names) throws IOException {
        if (!names.isEmpty()) {
            require(run(names, "delete", "--files-from", "-"));
        }
    }

    /**
     * Deletes the versions of parts that were overwritten or deleted, and checks that none is left. On B2, rclone cannot delete a chosen
     * version, so there all old versions in the folder go.
     */
    void deleteOldVersions(List<String> parts) throws IOException {
        List<String> patterns =
                parts.stream().map(name -> name.replace(".part", "-v*.part")).toList();
        if (!patterns.isEmpty() && oldVersion(patterns).isPresent()) {
            require(run(patterns, "delete", "--s3-versions", "--include-from", "-"));
            if (oldVersion(patterns).isPresent()) {
                require(run(List.of(), "cleanup"));
                Optional<String> left = oldVersion(patterns);
                if (left.isPresent()) {
                    throw new IOException("Erased messages may remain in the old version " + folder + left.get()
                            + ", which rclone has not deleted. Check the bucket's locks and the key's permissions");
                }
            }
        }
    }

    private Optional<String> oldVersion(List<String> patterns) throws IOException {
        Result listing = run(patterns, "lsf", "--s3-versions", "--b2-versions", "--include-from", "-");
        if (listing.status != 0 && listing.output.contains(NO_VERSIONS)) {
            return Optional.empty();
        }
        require(listing);
        return listing.output.lines().filter(line -> line.endsWith(".part")).findFirst();
    }

    /** A relative path with a colon would name a remote. */
    private String source() {
        return directory.toAbsolutePath().toString();
    }

    private void require(Result result) throws IOException {
        if (result.status != 0) {
            throw new IOException(
                    "The upload to " + folder + " has failed, and the next backup continues it. rclone exits with "
                            + result.status + ": "
                            + result.output.lines().findFirst().orElse("no message"));
        }
    }

    /** @param input the lines of a list that an argument names as {@code -} */
    private Result run(List<String> input, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("rclone", "--quiet"));
        Stream.concat(Stream.of(arguments), Stream.of(folder)).forEach(command::add);
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try {
            boolean hasInput = send(input, process);
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            int status = process.waitFor();
            return new Result(status == 0 && !hasInput ? 1 : status, output);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw (IOException) new InterruptedIOException("The upload was interrupted").initCause(e);
        } finally {
            process.destroy();
        }
    }

    /** @return false if rclone has ended before it read its input; its output says why */
    private static boolean send(List<String> input, Process process) {
        try (OutputStream in = process.getOutputStream()) {
            in.write(String.join("\n", input).getBytes(UTF_8));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public String toString() {
        return folder;
    }
}
