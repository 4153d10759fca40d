#!/usr/bin/env bash
# Runs docs/operate/production.md and standby-site.md under systemd, for ./lab systemd: three nodes, a standby, and an administrator's machine,
# which also makes the backups and the evidence. The containers have a network of their own, with no link to the machine's. Needs root, Podman
# and debootstrap.
#
#   systemd.sh STEP...
#
# Prints a line for each step; the output of the commands goes to target/systemd/steps.log.
# shellcheck disable=SC2016 # the shells in the containers expand them
set -Eeuo pipefail
cd "$(dirname "$0")/.."

name=replicated-log-lab-$$
nodes=(n1 n2 n3)
machines=("${nodes[@]}" b1 admin)
kept=target/systemd
packages=openjdk-25-jre-headless,ca-certificates-java,systemd,systemd-sysv,dbus,sudo,curl,procps,python3,rclone
image=localhost/replicated-log-systemd:$(cksum <<<"$packages" | cut -d ' ' -f 1)
step=prepare
limit_seconds=300 # for each script on a machine

fail() { echo "$step: FAILED: $*; see $kept" >&3; exit 1; }

# on MACHINE SCRIPT: in the folder with the files of a release, and with the variables that earlier steps have exported
on() { timeout "$limit_seconds" podman exec -i -w /root "$name-$1" bash -euo pipefail -c ". ./variables; $2"; }

on_nodes() { local node; for node in "${nodes[@]}"; do on "$node" "$1"; done; }

# block PAGE TEXT: the example of a page that has this text
block() {
  awk -v text="$2" '/^ *```/ { if (inside && index(lines, text)) { printf "%s", lines; found = 1; exit } inside = !inside; lines = ""; next }
    { lines = lines $0 "\n" } END { exit !found }' "docs/$1.md" || fail "docs/$1.md has no example with: $2"
}

# await COMMAND...: until it succeeds, for ten minutes at most
await() {
  local deadline=$((SECONDS + 600))
  until "$@"; do
    ((SECONDS < deadline)) || fail "gave up waiting for: $*"
    sleep 1
  done
}

# await_nodes PATH NODE...: with curl, because a loop of Java commands would take the processor from the nodes that start
await_nodes() {
  local node
  for node in "${@:2}"; do await on admin "curl -fsS --max-time 20 -o /dev/null --cacert prod/ca.pem https://$node:8443$1"; done
}

await_log() {
  await_nodes /api/v1/ready "${nodes[@]}"
  await on admin '[ "$(replicated-log status | grep -c " healthy ")" = 3 ]'
}

# The machines

make_image() {
  local root
  root=$(mktemp -d -p /var/tmp)
  debootstrap --variant=minbase --include="$packages" trixie "$root" ${DEBIAN_MIRROR:+"$DEBIAN_MIRROR"}
  systemctl --root="$root" mask apt-daily.timer apt-daily-upgrade.timer systemd-timesyncd.service
  : >"$root/etc/machine-id"
  echo DefaultTasksMax=1150 >>"$root/etc/systemd/system.conf" # about the default of a machine with 1 GiB
  tar -C "$root" -c . | podman import - "$image"
  rm -rf --one-file-system "$root"
}

step_boot() {
  local machine number=1 hosts=()
  podman image exists "$image" || make_image
  podman network create --internal --disable-dns --subnet 10.231.7.0/24 "$name"
  for machine in "${machines[@]}"; do hosts+=(--add-host "$machine:10.231.7.$((++number))"); done
  number=1
  for machine in "${machines[@]}"; do
    # Without the capability, systemd silently skips ProtectSystem.
    podman run --detach --name "$name-$machine" --hostname "$machine" --network "$name" --ip "10.231.7.$((++number))" "${hosts[@]}" \
      --systemd=always --cap-add SYS_ADMIN --pids-limit 20000 --http-proxy=false --volume "$PWD/systemd:/root/systemd:ro,z" \
      --volume "$PWD/target/replicated-log.jar:/root/target/replicated-log.jar:ro,z" "$image" /sbin/init
    podman exec "$name-$machine" touch /root/variables
  done
  for machine in "${machines[@]}"; do await on "$machine" 'systemctl is-active multi-user.target'; done
  on admin "$(installation | grep -v ' train$')"
  copy_installation
}

installation() { block start/command-line 'sudo install -m 644 replicated-log-' | sed '/completion/d; s# replicated-log-[^ ]*# target/replicated-log.jar#'; }

# With the times of the files, which the caches depend on.
copy_installation() {
  local machine
  for machine in "${nodes[@]}" b1; do on admin 'tar -C / --format=posix -c opt usr/local/bin' | on "$machine" 'tar -C / -x'; done
}

leave() {
  local machine
  for machine in "${machines[@]}"; do
    podman exec "$name-$machine" journalctl --no-pager >"$kept/$machine.log" || true
    podman rm --force --time 0 "$name-$machine" || true
  done
  podman network rm --force "$name" || true
}

# The steps

# It takes minutes, so the other machines get copies.
step_train() {
  limit_seconds=900 on admin "$(installation | grep ' train$')"
  copy_installation
}

install_node() {
  on admin "tar -C prod -c $1" | on "$1" 'tar -x'
  on "$1" "$(block operate/production 'cp -rT n1' | sed "s/-rT n1/-rT $1/")"
}

step_start() {
  local node
  on admin "$(block operate/production 'init prod')"
  on_nodes 'echo JVM_ARGS=-XX:TieredStopAtLevel=1 >/etc/replicated-log.env'
  for node in "${nodes[@]}"; do install_node "$node"; done
  block operate/production 'export REPLICATEDLOG_URL' | on admin 'cat >variables'
  await_nodes /api/v1/ready "${nodes[@]}"
  await on admin "$(block operate/production 'token admin')"
  await_log
  on admin "$(block operate/production 'token orders')"
  on admin 'echo opened | replicated-log append audit-orders --token-file orders.token'
  on n1 '[ "$(stat -c %a /var/lib/replicated-log)" = 700 ]'
}

step_journal() {
  local lines
  on n1 'curl -sS --cacert /etc/replicated-log.d/ca.pem --oauth2-bearer wrong https://n1:8443/api/v1/messages'
  await on n1 'journalctl -u replicated-log -p warning -o cat | grep "^Refused GET"'
  lines=$(on n1 'journalctl -t replicated-log -p info..info -o cat')
  grep -q '^Node starts' <<<"$lines" || fail "the journal lacks the start"
  ! grep -E '^\[|CWW|^Refused GET' <<<"$lines" | grep -v ^CWWKF0011I ||
    fail "the journal has lines of the platform, or a warning as a notice"
}

step_guards() {
  local node
  for node in "${nodes[@]}"; do
    on "$node" "$(block operate/production 'REPLICATEDLOG_CREATE_LOG=false')"
    await_log
  done
  await on admin '! replicated-log status | grep "other rules\|lacks guards"'
  on admin '[ "$(replicated-log status | grep -cx "Protected streams: audit-., consumer:., order-., outbox:.\|Keep: forever\|No new log: .*")" = 3 ]'
  on admin '{ replicated-log trim 1 --yes 2>&1 || true; } | grep replicatedlog.keep=forever'
}

# A line that a stopping node writes may come too late, so each of three stops must have it.
step_transfer() {
  local round primary
  for round in 1 2 3; do
    primary=$(on admin 'replicated-log status' | sed -n 's#^https://\(n.\):8443 *primary.*#\1#p')
    on "$primary" 'systemctl stop replicated-log; [ "$(systemctl show -p Result --value replicated-log)" = success ]'
    on "$primary" 'journalctl -t replicated-log -n 4 -o cat | grep "Leadership transferred"' || fail "stop $round has no line on the transfer"
    on "$primary" 'systemctl start replicated-log'
    await_log
  done
}

archive=/var/lib/replicated-log-backup/archive

step_backup() {
  on admin "$(block operate/production 'token backup')"
  on admin "cp prod/ca.pem .; $(block operate/production 'replicated-log-backup.timer')"
  block compliance/archives UPLOAD_TO | on admin 'cat >>/etc/replicated-log-backup.env'
  on admin 'install -d -o replicated-log /var/bucket; printf "[s3]\ntype = alias\nremote = /var/bucket\n" >/etc/replicated-log-backup/rclone.conf'
  on admin 'echo ARCHIVE_KEEP=7y >>/etc/replicated-log-backup.env'
  on admin 'systemctl start replicated-log-backup; replicated-log check /var/bucket/logs/*/ | grep "for 7 years"'
  on admin 'journalctl -t replicated-log-backup | grep "holds the entries"'
  # An equal copy of a part has another time. A run by root leaves no file that the timer cannot read.
  on admin "touch -d 2020-01-01 $archive/*.part; echo paid | replicated-log append order-18; replicated-log backup $archive/"
  on admin 'systemctl start replicated-log-backup; replicated-log read order-18 --backup /var/bucket/logs/*/ | grep paid'
  # A fresh erasure can still be undone. Once it is due, neither the archive nor the bucket has the message.
  on admin 'echo "1 Main Street" | replicated-log append customer-17; systemctl start replicated-log-backup'
  on admin 'replicated-log erase customer-17 --yes; systemctl start replicated-log-backup; grep -r "1 Main Street" /var/bucket'
  on admin 'echo ARCHIVE_ERASE_AFTER=0s >>/etc/replicated-log-backup.env; systemctl reset-failed replicated-log-backup
    systemctl start replicated-log-backup'
  on admin "if grep -r '1 Main Street' $archive /var/bucket; then exit 1; fi; replicated-log check /var/bucket/logs/*/"
}

evidence_status() { on admin 'sed -n "s/^replicatedlog_evidence_status //p" /var/lib/prometheus/node-exporter/replicated-log.prom'; }

step_auditor() {
  on admin "$(grep '^    replicated-log token auditor' docs/operate/production.md)"
  on admin "$(block operate/production 'replicated-log-seal.timer')"
  on admin "$(block operate/production 'replicated-log-verify.timer')"
  [ "$(evidence_status)" = 0 ] || fail "the first verification has no result"
  on admin 'sudo -u nobody grep "^replicatedlog_evidence_timestamp_seconds $(date +%s | cut -c 1-6)" /var/lib/prometheus/node-exporter/*.prom'
  on admin '[ "$(stat -c %a /var/lib/replicated-log-seal)" = 700 ]'
  # A missing jar is no difference. And verify has the entries sealed first, as after a night off.
  on admin 'mv /opt/replicated-log.jar /opt/away.jar; systemctl start --no-block replicated-log-verify'
  await on admin '[ "$(systemctl show -p SubState --value replicated-log-verify)" = auto-restart ]'
  [ "$(evidence_status)" = 3 ] || fail "a missing jar gives the status $(evidence_status)"
  on admin 'mv /opt/away.jar /opt/replicated-log.jar; systemctl stop replicated-log-verify
    echo closed | replicated-log append audit-orders; systemctl start replicated-log-verify
    journalctl -t replicated-log-verify -o cat | grep unsealed | tail -n 1 | grep " 0 entries are unsealed"'
  on admin 'for job in backup seal verify; do
    systemctl is-active replicated-log-$job.timer; [ "$(systemctl show -p TimeoutStartUSec --value replicated-log-$job)" != infinity ]; done'
}

step_senders() {
  on admin 'python3 - <<END
import socket, ssl, time
tls = ssl.create_default_context(cafile="prod/ca.pem")
token = open("admin.token").read().strip()
head = f"POST /api/v1/ingest/slow HTTP/1.1\r\nHost: n1\r\nAuthorization: Bearer {token}\r\nContent-Length: 900000\r\n\r\n"
senders = [tls.wrap_socket(socket.create_connection(("n1", 8443)), server_hostname="n1") for _ in range(1300)]
for text in [head] + ["x" * 9000] * 8:
    for sender in senders:
        try:
            sender.sendall(text.encode())
        except OSError:
            pass  # the node ends the slowest ones
    time.sleep(2)
END'
  on n1 '! journalctl -u replicated-log | grep -i "native thread\|OutOfMemory"'
  on n1 '[ "$(systemctl show -p NRestarts --value replicated-log)" = 0 ] && [ "$(systemctl show -p TasksMax --value replicated-log)" -ge 4096 ]'
  await_log
}

# with_wrong SETTING WORDS: the node names the setting and ends with 78, and a stop does not wait for the pause
with_wrong() {
  local began
  on n3 "cp /etc/replicated-log.env right.env; echo $1 >>/etc/replicated-log.env; systemctl restart replicated-log"
  await on n3 '[ "$(systemctl show -p SubState,ExecMainStatus --value replicated-log | sort | xargs)" = "78 stop-post" ]'
  on n3 "journalctl -t replicated-log -n 3 -o cat | grep -e '$2'"
  began=$SECONDS
  on n3 'systemctl stop replicated-log; mv right.env /etc/replicated-log.env'
  ((SECONDS - began < 10)) || fail "the stop took $((SECONDS - began)) s"
}

step_mistakes() {
  with_wrong REPLICATEDLOG_RETENTION_MS=604800000 retention-ms
  with_wrong JVM_ARGS=-Xmx1gb -Xmx1gb
}

# The steps of docs/operate/backup.md#restore-the-log. While the nodes are down, a backup fails and is repeated.
step_restore() {
  local end
  on admin 'echo late | replicated-log append audit-orders; systemctl start replicated-log-seal'
  on_nodes 'systemctl stop replicated-log; mv /var/lib/replicated-log /var/lib/before; install -d -o replicated-log -g replicated-log /var/lib/replicated-log'
  on admin 'systemctl start --no-block replicated-log-backup'
  await on admin '[ "$(systemctl show -p SubState --value replicated-log-backup)" = auto-restart ]'
  on admin 'systemctl stop replicated-log-backup; tar -C /var/bucket/logs/*/ -c .' | on n1 'mkdir fetched; tar -C fetched -x'
  end=$(on n1 'sudo /usr/local/bin/replicated-log restore fetched/ --config /etc/replicated-log.d' | sed 's/.* to before \([0-9]*\) .*/\1/')
  on_nodes 'systemctl start replicated-log'
  await_log
  on admin "replicated-log status | grep '^Forked from log .* at offset $end$'"
  on admin 'echo shipped | replicated-log append order-18; systemctl start replicated-log-backup'
  on admin 'set -- /var/bucket/logs/*/; [ $# = 1 ]; replicated-log check "$1"
    [ "$(replicated-log read order-18 --backup "$1" | xargs)" = "placed paid shipped" ]'
  # The restored log lacks a sealed entry.
  on admin 'systemctl start --no-block replicated-log-verify'
  await on admin 'systemctl is-failed replicated-log-verify'
  [ "$(evidence_status)" = 1 ] || fail "the verification has status $(evidence_status) after the restore"
}

step_second() {
  local node
  for node in "${nodes[@]}"; do
    on "$node" "$(block operate/deployment 'replicated-log@bulk' | sed "s#^\(.*ADVERTISED_URL=https://\)n1.*#\1$node:8444#")"
  done
  await on admin 'replicated-log status --url https://n2:8444'
  on admin 'echo bulky | replicated-log append order-18 -w 3 --url https://n2:8444; [ "$(replicated-log read order-18 --url https://n3:8444)" = bulky ]'
  on_nodes 'systemctl disable --now replicated-log@bulk'
}

# for_one_standby TEXT: that example of the page on the standby site, without b2 and b3
for_one_standby() { block operate/standby-site "$1" | sed 's#,https://b[23]:8443##g'; }

await_standby() { await on admin 'replicated-log status | grep "^Standby site: lag 0\.[0-9] s$"'; }

# expect_drill URL MESSAGES
expect_drill() { await on admin "[ \"\$(replicated-log read drill --level committed --url $1 | xargs)\" = '$2' ]"; }

add_standby() {
  local node
  on admin "$(for_one_standby 'init prod --standby')"
  for node in "${nodes[@]}"; do
    on admin "grep ^REPLICATEDLOG_OTHER_SITE= prod/$node/node.env" |
      on "$node" 'cat >>/etc/replicated-log.d/node.env; systemctl restart replicated-log'
    await_nodes /api/v1/ready "$node"
  done
  on n1 'cat /etc/replicated-log.env' | on b1 'cat >/etc/replicated-log.env'
  install_node b1
  on admin 'echo "REPLICATEDLOG_URL+=,https://b1:8443" >>variables'
  await_nodes /api/v1/ready b1
  await_standby
}

step_standby() {
  local switch_back='replicated-log site switch https://n1:8443,https://n2:8443,https://n3:8443'
  add_standby
  on admin "$(for_one_standby 'site switch')"
  on admin 'echo switched | replicated-log append drill --url https://b1:8443'
  await_standby
  on admin "$switch_back; echo back | replicated-log append drill"
  expect_drill https://b1:8443 'switched back'

  # The active site is lost, with an entry that the standby lacks.
  on b1 'systemctl stop replicated-log'
  on admin 'echo stranded | replicated-log append drill -w 3'
  on_nodes 'systemctl stop --no-block replicated-log'
  on_nodes 'systemctl stop replicated-log'
  on b1 'systemctl start replicated-log'
  await_nodes /health/started b1
  on admin "$(for_one_standby 'site takeover')"
  on admin 'replicated-log status; echo taken | replicated-log append drill'

  on_nodes 'systemctl start replicated-log'
  await_nodes /health/started "${nodes[@]}"
  await on admin '[ "$(replicated-log status | grep -c "^  https://n.:8443: fenced")" = 3 ]'
  on admin "$(for_one_standby 'site rejoin')"
  await on n1 'replicated-log read --backup /var/lib/replicated-log/forked-*.backup --json | grep stranded'
  await_standby
  on admin "$switch_back; echo home | replicated-log append drill"
  await_log
  expect_drill https://n1:8443 'switched back taken home'
  expect_drill https://b1:8443 'switched back taken home'
}

rm -rf $kept && mkdir -p $kept
exec 3>&1 >>$kept/steps.log 2>&1
trap leave EXIT
trap '((BASH_SUBSHELL > 0)) || fail "$(tail -n 1 $kept/steps.log)"' ERR
for step in boot "$@"; do
  echo "== $step"
  began=$SECONDS
  "step_$step"
  printf '%-9s ok in %3d s\n' "$step" $((SECONDS - began)) >&3
done
