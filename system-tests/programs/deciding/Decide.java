import io.replicatedlog.client.AppendOptions;
import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogStream;
import io.replicatedlog.client.RefusedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletionException;

/** Makes four decisions. The number in the file STEP says how far the program may go: each decision has two steps. */
public class Decide {

    public static void main(String[] arguments) throws Exception {
        try (LogClient log = LogClient.fromEnvironment()) {
            for (int number = 1; number <= 4; number++) {
                awaitStep(2 * number - 1);
                while (!decide(log.stream("java"), number)) {
                    System.out.println("conflict " + number);
                }
                System.out.println("done " + number);
            }
        }
    }

    private static boolean decide(LogStream stream, int number) throws Exception {
        Bookmark next = stream.readLast().toCompletableFuture().join().next();
        System.out.println("deciding " + number);
        awaitStep(2 * number);
        try {
            stream.append(Integer.toString(number), new AppendOptions().expectedEnd(next))
                    .toCompletableFuture()
                    .join();
            return true;
        } catch (CompletionException e) {
            if (e.getCause() instanceof RefusedException refused && refused.status() == 412) {
                return false;
            }
            throw e;
        }
    }

    private static void awaitStep(int step) throws Exception {
        while (Integer.parseInt("0" + Files.readString(Path.of(System.getenv("STEP")))) < step) {
            Thread.sleep(20);
        }
    }
}
