package io.replicatedlog.system.promises;

import io.replicatedlog.client.AtomicAppend;
import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.OutcomeUnknownException;
import io.replicatedlog.client.RefusedException;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * A program that moves money between accounts, with many threads and one client. Each account is a stream. Each entry has the new
 * balance, so an account needs only its newest entry. Prints the id of each acknowledged transfer.
 */
final class Bank {

    static final String PREFIX = "account-";
    static final List<String> ACCOUNTS =
            IntStream.range(10, 58).mapToObj(number -> PREFIX + number).toList();
    static final long SUM = 100L * ACCOUNTS.size();

    private static final int THREADS = 32;

    private final LogClient log;

    /** The message of an entry. */
    record Booking(Kind kind, long balance, String transfer) {

        enum Kind {
            STATEMENT,
            DEBIT,
            CREDIT
        }

        static Booking parse(String message) {
            String[] parts = message.split(" ");
            return new Booking(Kind.valueOf(parts[0]), Long.parseLong(parts[1]), parts[2]);
        }

        static Booking newest(FeedPage account) {
            return parse(account.entries().get(account.entries().size() - 1).message());
        }

        String message() {
            return kind + " " + balance + " " + transfer;
        }
    }

    private Bank(LogClient log) {
        this.log = log;
    }

    /** Runs until its input ends, or until a call fails in an unexpected way. */
    public static void main(String[] nodes) throws IOException {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        Bank bank = new Bank(LogClient.of(nodes));
        bank.open();
        for (int i = 0; i < THREADS; i++) {
            Thread teller = new Thread(() -> {
                while (true) {
                    bank.transfer();
                }
            });
            teller.setDaemon(true);
            teller.start();
        }
        System.in.readAllBytes();
    }

    /** Opens the accounts, unless an earlier process has done so. */
    private void open() {
        String opening = new Booking(Booking.Kind.STATEMENT, SUM / ACCOUNTS.size(), "-").message();
        AtomicAppend all = new AtomicAppend();
        for (String account : ACCOUNTS) {
            all = all.add(account, opening).expect(account, Bookmark.START);
        }
        isAcknowledged(log, all);
    }

    private void transfer() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        int first = random.nextInt(ACCOUNTS.size());
        String from = ACCOUNTS.get(first);
        String to = ACCOUNTS.get((first + random.nextInt(1, ACCOUNTS.size())) % ACCOUNTS.size());
        long amount = random.nextLong(1, 60);

        FeedPage payer = log.stream(from).readLast().toCompletableFuture().join();
        FeedPage payee = log.stream(to).readLast().toCompletableFuture().join();
        long left = Booking.newest(payer).balance() - amount;
        if (left < 0) {
            return;
        }
        String id = UUID.randomUUID().toString();
        AtomicAppend transfer = new AtomicAppend()
                .add(from, new Booking(Booking.Kind.DEBIT, left, id).message())
                .add(to, new Booking(Booking.Kind.CREDIT, Booking.newest(payee).balance() + amount, id).message())
                .expect(from, payer.next())
                .expect(to, payee.next());
        if (isAcknowledged(log, transfer)) {
            System.out.println(id);
        }
    }

    /** @return false if another append was faster, or if the outcome is unknown */
    static boolean isAcknowledged(LogClient log, AtomicAppend append) {
        try {
            log.appendAll(append).toCompletableFuture().join();
            return true;
        } catch (CompletionException e) {
            if (e.getCause() instanceof OutcomeUnknownException
                    || e.getCause() instanceof RefusedException refused
                            && refused.stream().isPresent()) {
                return false;
            }
            throw e;
        }
    }
}
