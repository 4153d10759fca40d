package io.replicatedlog.cli;

import io.replicatedlog.cli.calls.AdminCalls;
import io.replicatedlog.cli.calls.Connection;
import io.replicatedlog.cli.calls.RuleChanges;
import io.replicatedlog.cli.shell.JsonLine;
import io.replicatedlog.cli.shell.Shell;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands that change the rules of the log. */
final class ChangeRules {

    private ChangeRules() {}

    /** A command that is named like its action, and takes a rule. */
    private abstract static class OfRule implements Callable<Integer> {

        @Spec
        CommandSpec command;

        @Mixin
        Connection connection;

        @Mixin
        RuleChanges change;

        abstract List<String> rule();

        @Override
        public Integer call() throws InterruptedException {
            change.send(connection, command.name(), String.join(" ", rule()));
            return 0;
        }
    }

    @Command(name = "add", description = "Add or replace a rule. If it deletes more, it takes effect after a wait.")
    static final class Add extends OfRule {

        @Parameters(
                arity = "1..*",
                paramLabel = "RULE",
                description = "hold STREAMS, protect STREAMS, keep AGE, expire STREAMS AGE, retention AGE or"
                        + " retention-bytes BYTES. STREAMS is a name, or a prefix like 'acme:*'.")
        List<String> words;

        @Override
        List<String> rule() {
            return words;
        }
    }

    @Command(name = "remove", description = "Remove a rule. If it protects anything, it stays until a wait has ended.")
    static final class Remove extends OfRule {

        @Parameters(
                arity = "1..*",
                paramLabel = "RULE",
                description = "As listed by rules, like hold 'acme:*' or revoke NAME. The age is optional.")
        List<String> words;

        @Override
        List<String> rule() {
            return words;
        }
    }

    @Command(name = "cancel", description = "Cancel a waiting change of the rules.")
    static final class Cancel implements Callable<Integer> {

        private final Shell shell;

        @Mixin
        Connection connection;

        @Parameters(paramLabel = "CHANGE", description = "Its number, as listed by rules.")
        long offset;

        @Option(names = "--reason", paramLabel = "TEXT", description = RuleChanges.REASON)
        String reason = "";

        Cancel(Shell shell) {
            this.shell = shell;
        }

        @Override
        public Integer call() throws InterruptedException {
            String body = JsonLine.of(json -> json.write("cancel", offset).write("reason", reason));
            RuleChanges.cancelled(new AdminCalls(shell, connection).change("POST", RuleChanges.PATH, body, any -> true))
                    .forEach(cancelled -> shell.print("Cancelled the waiting change " + cancelled));
            return 0;
        }
    }

    @Command(name = "revoke", description = "Revoke a token on every node. Undoing that takes a wait.")
    static final class Revoke implements Callable<Integer> {

        @Mixin
        Connection connection;

        @Mixin
        RuleChanges change;

        @Parameters(
                paramLabel = "TOKEN",
                description = "Its id, or the whole token. A name revokes every token of that name, also later ones.")
        String token;

        @Override
        public Integer call() throws InterruptedException {
            change.send(connection, "add", "revoke " + token);
            return 0;
        }
    }
}
