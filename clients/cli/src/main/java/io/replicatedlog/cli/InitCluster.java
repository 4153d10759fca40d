package io.replicatedlog.cli;

import io.replicatedlog.cli.node.NodeSettings;
import io.replicatedlog.cli.setup.ClusterFiles;
import io.replicatedlog.cli.setup.NodeAddress;
import io.replicatedlog.cli.shell.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "init", description = "Generate the certificates, keys and settings for a cluster with TLS and tokens.")
final class InitCluster implements Callable<Integer> {

    private final Shell shell;

    @Spec
    CommandSpec command;

    @Parameters(paramLabel = "DIR", description = "A new directory; an existing one without --nodes.")
    Path directory;

    @Option(
            names = "--nodes",
            paramLabel = "URLS",
            description = "All nodes of a new log, comma-separated, like https://n1:8443.")
    String nodes;

    @Option(
            names = "--add",
            paramLabel = "URL",
            description = "Generate the configuration directory for an additional node.")
    String added;

    @Option(names = "--beside", paramLabel = "URL", description = "With --add and two sites: a node of the same site.")
    String beside;

    @Option(
            names = "--standby",
            paramLabel = "URLS",
            description = "All nodes of a standby site, for a new or an existing log.")
    String standby;

    @Option(names = "--renew", paramLabel = "URLS", description = "Replace the certificates of these nodes.")
    String renewed;

    @Option(
            names = "--also",
            paramLabel = "HOSTS",
            split = ",",
            description = "More host names or IP addresses for each certificate, such as that of a load balancer.")
    List<String> moreHosts = new ArrayList<>();

    InitCluster(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws IOException, GeneralSecurityException {
        if (Stream.of(nodes == null ? standby : nodes, added, renewed)
                        .filter(Objects::nonNull)
                        .count()
                != 1) {
            throw misuse("Give one of --nodes, --add and --renew, or --standby with or without --nodes");
        }
        if (beside != null && added == null) {
            throw misuse("--beside needs --add");
        }
        ClusterFiles files = new ClusterFiles(directory, parsed(moreHosts, NodeAddress::parseHost));
        for (Path draft : files.drafts()) {
            shell.note("Warning: an unfinished init has left " + draft + ", which can contain keys; delete it");
        }
        shell.ending().reached("each file is whole or unchanged; repeat the command");
        List<String> report = nodes != null
                ? create(files)
                : standby != null ? addStandby(files) : added != null ? add(files) : renew(files);
        shell.ending().reached("the files in " + directory + " are complete");
        report.forEach(shell::print);
        return 0;
    }

    private List<String> create(ClusterFiles files) throws IOException, GeneralSecurityException {
        List<NodeAddress> all = addresses(standby == null ? nodes : nodes + "," + standby);
        files.create(addresses(nodes));
        if (standby != null) {
            files.addStandby(addresses(standby));
        }
        String urls = all.stream().map(NodeAddress::url).collect(Collectors.joining(","));
        List<String> report = new ArrayList<>();
        report.add("Made " + directory + ". Keep it private: its keys make certificates and tokens.");
        report.add("Copy each node's directory to its machine, and start the node there:");
        all.forEach(node -> report.add(start(node)));
        report.add("Make a token, and call the log:");
        report.add("  replicated-log token admin --from " + quoted(directory) + " --admin --valid 1d >admin.token");
        report.add("  replicated-log status --url " + quoted(urls) + " --cacert " + quoted(directory.resolve("ca.pem"))
                + " --token-file admin.token");
        return report;
    }

    private List<String> addStandby(ClusterFiles files) throws IOException, GeneralSecurityException {
        List<NodeAddress> all = addresses(standby);
        List<String> report = new ArrayList<>();
        report.add(
                "These settings now name the standby site. Give each node its line REPLICATEDLOG_OTHER_SITE, and restart one node after the other:");
        files.addStandby(all).forEach(other -> report.add("  " + other.resolve(NodeSettings.FILE)));
        report.add("Copy each standby node's directory to its machine, and start the node there:");
        all.forEach(node -> report.add(start(node)));
        return report;
    }

    private List<String> add(ClusterFiles files) throws IOException, GeneralSecurityException {
        NodeAddress node = parsed(List.of(added), NodeAddress::parse).get(0);
        ClusterFiles.Added made = files.add(
                node, Optional.ofNullable(beside).map(url -> addresses(url).getFirst()));
        List<String> report = new ArrayList<>();
        report.add("Made " + directory.resolve(node.directory()) + ", with the secret and the revoked tokens of "
                + made.model() + ".");
        if (!made.copied().isEmpty()) {
            report.add("Also copied: " + String.join(", ", made.copied()) + ".");
        }
        if (!made.left().isEmpty()) {
            report.add("Not copied, because they hold for one node: " + String.join(", ", made.left()) + ".");
        }
        report.add(
                "Copy it to its machine, give it the other nodes' variables (such as /etc/replicated-log.env), start it, and make it a member:");
        report.add(start(node));
        report.add("  replicated-log members add " + quoted(node.url()));
        return report;
    }

    private List<String> renew(ClusterFiles files) throws IOException, GeneralSecurityException {
        List<NodeAddress> all = addresses(renewed);
        files.renew(all);
        return all.stream()
                .map(node -> "Renewed " + directory.resolve(node.directory()).resolve(ClusterFiles.CERTIFICATE)
                        + ". Copy it to its node, which needs no restart.")
                .toList();
    }

    private String start(NodeAddress node) {
        return "  replicated-log --config " + quoted(directory.resolve(node.directory()));
    }

    /** One word for a shell. */
    private static String quoted(Object word) {
        String text = word.toString();
        return text.matches("[\\w./:,-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    private List<NodeAddress> addresses(String urls) {
        List<NodeAddress> all = parsed(List.of(urls.split(",", -1)), NodeAddress::parse);
        if (all.stream().map(NodeAddress::directory).distinct().count() < all.size()) {
            throw misuse("Two URLs name the same node, or the same directory");
        }
        return all;
    }

    private <T> List<T> parsed(List<String> texts, Function<String, T> parser) {
        try {
            return texts.stream().map(parser).toList();
        } catch (IllegalArgumentException e) {
            throw misuse(e.getMessage());
        }
    }

    private ParameterException misuse(String cause) {
        return new ParameterException(command.commandLine(), cause);
    }
}
