#!/usr/bin/env bash
# The steps of kube/README.md, for ./lab kubernetes. Runs inside the cluster of kubernetes.sh, in a directory with a copy of kube/.
#
#   kubernetes-steps.sh STEP...
#
# One client appends and one reads through the Service during each step. Then every member must have every acknowledged entry.
# Prints a line for each step; the output of the commands goes to steps.log.
set -Eeuo pipefail

export KUBECONFIG=${KUBERNETES_WORK:?only ./lab kubernetes runs this script}/kubeconfig
scheme=http port=8080 domain='' running_overlay=lab # the steps bulk and secure change them
service=http://replicated-log:8080
other_service='' # of a standby site
stream=lab
allowed_pause_ms=5000 # a fail-over is shorter; the restart of a node that the quorum needs is longer
overlay=kube/overlays/lab
both='app.kubernetes.io/name in (replicated-log-outbox, replicated-log-mirror)'
database_files=/var/lib/database # kubernetes.sh has replaced /var/lib

fail() { echo "$step: FAILED: $*" >&3; exit 1; }
node() { echo "$scheme://replicated-log-$1.replicated-log-nodes$domain:$port"; }
get() { curl -fsS --max-time 20 "$@"; }
now_ms() { echo $((${EPOCHREALTIME/[.,]/} / 1000)); }
program() { timeout 300 kubectl exec -i replicated-log-0 -- env REPLICATEDLOG_URL=$service replicated-log "$@"; }
rolled_out() { kubectl rollout status statefulset/replicated-log --timeout=10m; }
pods() { seq 0 $(($(kubectl get statefulset/replicated-log -o 'jsonpath={.spec.replicas}') - 1)); }

# await COMMAND...: until it succeeds, for five minutes at most
await() {
  local deadline=$((SECONDS + 300))
  until "$@"; do
    ((SECONDS < deadline)) || fail "gave up waiting for: $*"
    sleep 1
  done
}

# The clients

# Repeats each append with its key until it is acknowledged. Every second one goes to the stream. After a refusal, tries the other site.
append_steadily() {
  local count=0 run=$RANDOM last answer paths=(append "streams/$stream") site=0 sites=("$service" "${other_service:-$service}")
  last=$(now_ms)
  until [ -e stop ]; do
    answer=$(curl -sS --connect-timeout 1 --max-time 3 -w ' %{http_code}' -H "Idempotency-Key: $step-$run-$count" \
      --json "{\"message\":\"$step-$run-$count\"}" "${sites[site]}/api/v1/${paths[count % 2]}" 2>&1) || true
    if [[ $answer =~ \"offset\":([0-9]+).*\ 200$ ]]; then
      echo "${BASH_REMATCH[1]} $step-$run-$count" >>acknowledged
      TZ=UTC printf '%d ms, until append %d at %(%T)T UTC\n' $(($(now_ms) - last)) $((count + 1)) -1 >>pauses
      last=$(now_ms) count=$((count + 1))
    else
      echo "${answer//$'\n'/}" >>refusals
      site=$((1 - site))
    fi
    sleep 0.2
  done
}

read_steadily() {
  until [ -e stop ]; do
    curl -s --connect-timeout 1 --max-time 3 -w ' %{http_code}\n' "$service/api/v1/messages?limit=1" >>reads || true
    sleep 0.2
  done
}

start_clients() {
  rm -f stop
  touch acknowledged
  : >pauses
  : >refusals
  : >reads
  append_steadily &
  await test -s pauses # the log is not empty from now on
  read_steadily &
}

has_more_lines() { (($(wc -l <"$1") > $2)); }

# Waits for two more appends, so that a pause at the end of a step counts.
stop_clients() {
  await has_more_lines pauses $(($(wc -l <pauses) + 1))
  touch stop
  wait
}

# The checks

entries() { get -H 'Accept: application/x-ndjson' "$1"; }

check_members() {
  local pod lost
  for pod in $(pods); do
    await get -o /dev/null "$(node "$pod")/api/v1/streams/$stream?level=linearizable&limit=1"
    entries "$(node "$pod")/api/v1/entries?level=linearizable" >log.ndjson
    jq -r 'select(.stream != "consumer:orders") | "\(.offset) \(.message)"' log.ndjson >stored # the mirror may repeat a report
    lost=$(comm -23 <(sort acknowledged) <(sort stored))
    [ -z "$lost" ] || fail "pod $pod lacks $(wc -l <<<"$lost") acknowledged entries, such as ${lost%%$'\n'*}"
    [ -z "$(cut -d ' ' -f 2 stored | sort | uniq -d)" ] || fail "pod $pod has a message twice"
    jq "select(.stream == \"$stream\").offset" log.ndjson >in-log
    entries "$(node "$pod")/api/v1/streams/$stream?level=linearizable" | jq .offset >in-stream
    [[ -s in-log && $(<in-log) == "$(<in-stream)" ]] || fail "the stream differs from the log on pod $pod"
  done
}

check_reads() {
  grep -q '"messages":\[".* 200$' reads || fail "no read through the Service succeeded"
  ! grep -q '"messages":\[\]' reads || fail "$(grep -c '"messages":\[\]' reads) reads through the Service were empty"
}

longest_pause() { sort -n pauses | tail -n 1; }
longest_pause_in_ms() { longest_pause | cut -d ' ' -f 1; }

# A new primary has the votes of a majority, but reports no quorum until the voters follow it. The pause limits that time.
check_quorum() {
  local refusal
  refusal=$(awk '/no quorum/ && !/secondaries to follow epoch/ { print; exit }' refusals)
  [ -z "$refusal" ] || fail "the quorum was lost: $refusal"
  (($(longest_pause_in_ms) <= allowed_pause_ms)) || fail "appends paused for $(longest_pause); the last refusal: $(tail -n 1 refusals)"
}

has_members() { [ "$(get "$service/api/v1/cluster" | jq '.members | length')" = "$1" ]; }

# The overlay

# configure NODES TAG: overlays/local with backups, and with settings that shorten a start
configure() {
  local urls
  urls=$(for ((pod = 0; pod < $1; pod++)); do node $pod; done | paste -sd ,)
  mkdir -p $overlay
  cat >$overlay/kustomization.yaml <<END
resources: [../local]
components: [../../components/backup, ../../components/token-keys]
images: [{name: replicated-log, newName: localhost/replicated-log-lab, newTag: $2}]
replicas: [{name: replicated-log, count: $1}]
configMapGenerator:
  - {name: replicated-log, behavior: merge, literals: ["REPLICATEDLOG_NODES=$urls"]}
patches:
  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: replicated-log}
      spec:
        minReadySeconds: 2
        template: {spec: {containers: [{name: node, env: [{name: JVM_ARGS, value: "-Xmx256m -XX:TieredStopAtLevel=1"}]}]}}
  - target: {kind: CronJob}
    patch: | # the steps start the jobs
      - {op: replace, path: /spec/schedule, value: "0 0 29 2 *"}
END
}

tag() { kubectl get statefulset/replicated-log -o 'jsonpath={.spec.template.spec.containers[0].image}' | cut -d : -f 2; }

# The steps

step_start() {
  configure 3 first
  kubectl apply -f kube/components/backup/claim.yaml
  kubectl apply -k $overlay
  rolled_out
  start_clients
  await has_more_lines reads 10
}

step_update() {
  configure 3 second
  kubectl apply -k $overlay
  rolled_out
  [ "$(kubectl get pods -o 'jsonpath={.items[*].spec.containers[0].image}' | grep -o :second | wc -l)" = 3 ] ||
    fail "not every pod runs the new image"
}

# evict POD [QUERY]: fails while the disruption budget refuses
evict() {
  kubectl create --raw "/api/v1/namespaces/default/pods/replicated-log-$1/eviction${2-}" -f - \
    <<<"{\"apiVersion\":\"policy/v1\",\"kind\":\"Eviction\",\"metadata\":{\"name\":\"replicated-log-$1\"}}"
}

uid() { kubectl get "$1" -o 'jsonpath={.metadata.uid}'; }
is_replaced() { local now; now=$(uid "$1") && [ "$now" != "$2" ]; }

# As fast as the disruption budget allows, like a drain of all machines.
step_evict() {
  local pod last
  last=$(uid pod/replicated-log-2)
  for pod in 0 1 2; do
    await evict $pod
    ! evict $(((pod + 1) % 3)) '?dryRun=All' || fail "the disruption budget allows two evictions at once"
  done
  await is_replaced pod/replicated-log-2 "$last"
  kubectl wait --for=condition=Ready pod/replicated-log-2 --timeout=5m
}

step_empty() {
  local claim offset
  claim=$(uid pvc/data-replicated-log-1)
  offset=$(tail -n 1 acknowledged | cut -d ' ' -f 1)
  kubectl delete pvc data-replicated-log-1 --wait=false && kubectl delete pod replicated-log-1
  await is_replaced pvc/data-replicated-log-1 "$claim"
  await evict 0 '?dryRun=All'
  get "http://$(kubectl get pod replicated-log-1 -o 'jsonpath={.status.podIP}'):8080/api/v1/entries/$offset" ||
    fail "the disruption budget allows an eviction before the empty node has the log"
}

secret_status() { curl -s --max-time 20 -o /dev/null -w '%{http_code}' -H "Authorization: Bearer $2" "$(node "$1")/api/v1/internal/records?from=0"; }
accepts_secret() { [ "$(secret_status "$@")" = 200 ]; }

step_secret() {
  local old new value pod
  old=$(sed -n 's/.*replicatedlog.cluster-secret=//p' kube/overlays/local/kustomization.yaml)
  new=$(openssl rand -hex 24)
  for value in "$old,$new" "$new,$old" "$new"; do
    kubectl create secret generic replicated-log-cluster --from-literal=replicatedlog.cluster-secret="$value" \
      --dry-run=client -o yaml | kubectl apply -f -
    kubectl rollout restart statefulset/replicated-log
    rolled_out
  done
  sed -i "s/=$old/=$new/" kube/overlays/local/kustomization.yaml
  for pod in $(pods); do
    await accepts_secret "$pod" "$new"
    [ "$(secret_status "$pod" "$old")" = 401 ] || fail "pod $pod does not refuse the old secret"
  done
}

step_grow() {
  configure 4 "$(tag)"
  kubectl apply -k $overlay
  await kubectl exec replicated-log-3 -- node-is-ready
  program members add "$(node 3)" </dev/null
  rolled_out
  await has_members 4
}

step_shrink() {
  program members remove "$(node 3)" </dev/null
  configure 3 "$(tag)"
  kubectl apply -k $overlay
  kubectl delete pvc data-replicated-log-3
  rolled_out
  await has_members 3
}

# finish_job NAME Complete|Failed
finish_job() {
  kubectl wait "job/$1" --for='jsonpath={.status.conditions[0].type}' --timeout=5m
  kubectl logs "job/$1"
  kubectl wait "job/$1" --for="condition=$2" --timeout=20s || fail "job $1 is not $2: $(kubectl logs "job/$1" | tail -n 1)"
  kubectl delete "job/$1"
}

back_up() {
  kubectl create job backup-now --from=cronjob/replicated-log-backup
  finish_job backup-now Complete
}

# start_restore FILE
start_restore() {
  sed -i "s#\.\./five-nodes#../lab#; s#value: [a-z]*\.backup#value: $1#" kube/overlays/restore/kustomization.yaml
  kubectl scale statefulset/replicated-log --replicas=0
  kubectl wait --for=delete pod -l app.kubernetes.io/name=replicated-log --timeout=2m
  kubectl delete pvc data-replicated-log-0
  kubectl apply -k kube/overlays/restore
}

expect_orders() { [ "$(program read orders </dev/null | paste -sd ' ')" = "$1" ] || fail "the stream orders is not: $1"; }

step_backup() {
  printf 'placed\npaid\n' | program append orders
  expect_orders 'placed paid'
  cp acknowledged backed-up
  back_up
  program backup - </dev/null >copy.backup
  program check - <copy.backup
}

# A restore fails, and the old log continues without the first node's claim.
step_abort() {
  start_restore missing.backup
  finish_job replicated-log-restore Failed
  kubectl apply -k $overlay
  rolled_out
}

finish_restore() {
  finish_job replicated-log-restore Complete
  cp backed-up acknowledged
  kubectl delete pvc -l app.kubernetes.io/name=replicated-log --field-selector metadata.name!=data-replicated-log-0
  kubectl apply -k $overlay
  rolled_out
}

step_restore() {
  echo cancelled | program append orders # younger than the backup
  start_restore newest.backup
  finish_restore
  echo shipped | program append orders
  expect_orders 'placed paid shipped'
  await program status </dev/null # cluster DNS may hide the primary from a new pod for 30 s
  [ "$(kubectl get cronjob/replicated-log-backup -o 'jsonpath={.spec.suspend}')" = false ] || fail "the backups are still suspended"
  back_up # the new log
}

# begin_with OVERLAY: removes the log of the earlier steps, and starts that overlay with the image of the lab, on nodes that start quickly
begin_with() {
  kubectl delete statefulset,service,pvc,cronjob,configmap,poddisruptionbudget -l app.kubernetes.io/name=replicated-log --all-namespaces
  rm -f acknowledged
  running_overlay=lab-$1
  mkdir -p "kube/overlays/lab-$1"
  cat >"kube/overlays/lab-$1/kustomization.yaml" <<END
resources: [../$1]
$(sed -n 's/^# components:/components:/p' "kube/overlays/$1/kustomization.yaml")
images: [{name: replicated-log, newName: localhost/replicated-log-lab, newTag: first}]
patches:
  - target: {kind: StatefulSet}
    patch: |
      - {op: replace, path: /spec/minReadySeconds, value: 2}
      - {op: add, path: /spec/template/spec/containers/0/env/-, value: {name: JVM_ARGS, value: "-XX:TieredStopAtLevel=1"}}
END
  kubectl apply -k "kube/overlays/lab-$1"
  rolled_out
  start_clients
  await has_more_lines reads 10
}

use_namespace() { kubectl config set-context --current --namespace="$1"; }

step_bulk() {
  kubectl create namespace replicated-log-bulk
  use_namespace replicated-log-bulk
  kubectl create secret generic replicated-log-cluster --from-literal=replicatedlog.cluster-secret="$(openssl rand -hex 24)"
  domain=.replicated-log-bulk.svc.cluster.local
  service=http://replicated-log$domain:8080
  begin_with bulk
  kubectl logs replicated-log-0 | grep 'Node starts.*7000000000' || fail "the node has no retention"
}

store_node_directories() { bash -ec "$(sed -n '/^for pod in replicated-log-0/,/^done/p' kube/README.md)"; }

has_status() { [ "$(curl -s --max-time 20 -o /dev/null -w '%{http_code}' "${@:2}")" = "$1" ]; }

serves_certificate() {
  openssl s_client -connect "replicated-log-$1.replicated-log-nodes:8443" </dev/null 2>/dev/null | openssl x509 | cmp -s - "$2"
}

step_secure() {
  local pod certificate=replicated-log-1.replicated-log-nodes/node.pem
  use_namespace default
  scheme=https port=8443 domain='' service=https://replicated-log:8443
  export CURL_HOME=$PWD
  printf 'cacert = prod/ca.pem\noauth2-bearer = %s\n' "$(<admin.token)" >.curlrc
  store_node_directories
  begin_with secure
  has_status 200 --oauth2-bearer "$(<leaked.token)" "$service/api/v1/messages" || fail "a valid token is refused"
  has_status 401 --oauth2-bearer wrong "$service/api/v1/messages" || fail "a wrong token is not refused"

  echo leaked | tee -a prod/*/revoked
  cp "renewed/$certificate" "prod/$certificate"
  store_node_directories
  for pod in $(pods); do await has_status 401 --oauth2-bearer "$(<leaked.token)" "$(node "$pod")/api/v1/messages"; done
  await serves_certificate 1 "prod/$certificate"

  kubectl rollout restart statefulset/replicated-log
  rolled_out
}

# manual START: the README's block of code from the line that begins so
manual() { sed -n "/^$1/,/^\`\`\`/p" kube/README.md | sed '$d' | grep .; }

# follow START: runs that block
follow() {
  local commands
  commands=$(manual 'rjob()' && manual "$1")
  timeout 600 bash -eo pipefail -c "$commands"
}

# change_site TEXT: runs the command of the README's row that begins so
change_site() { timeout 120 bash -ec "$(manual 'rsite()' && grep "^| $1" kube/README.md | cut -d '`' -f 2 | grep .)"; }

has_role() { [ "$(get "$1/api/v1/cluster" | jq -r .site.role)" = "$2" ]; }

add_standby() {
  mkdir -p kube/overlays/YOURS
  cat >kube/overlays/YOURS/kustomization.yaml <<END
resources: [../$running_overlay]
$(grep -o 'components: [^`]*/active-site]' kube/README.md)
END
  sed -i 's/# \(- .*trusted-network\)/\1/' kube/overlays/standby/kustomization.yaml
  cat >>kube/overlays/standby/kustomization.yaml <<END
      - {op: replace, path: /spec/minReadySeconds, value: 2}
      - {op: replace, path: /spec/template/spec/containers/0/resources/requests, value: {cpu: 100m}}
      - {op: add, path: /spec/template/spec/containers/0/env/-, value: {name: JVM_ARGS, value: "-Xmx256m -XX:TieredStopAtLevel=1"}}
images: [{name: replicated-log, newName: localhost/replicated-log-lab, newTag: $(tag)}]
END
  follow 'kubectl create namespace replicated-log-standby'
}

# Uses the log of the step start. The standby has every entry when the active site goes, so that none may be missing.
step_standby() {
  local standby=http://replicated-log-0.replicated-log-standby.replicated-log-standby.svc.cluster.local:8080
  other_service=http://replicated-log.replicated-log-standby.svc.cluster.local:8080
  start_clients
  add_standby
  change_site 'switch to'
  has_role $standby ACTIVE || fail "the standby is not active after the switch"
  await has_more_lines acknowledged $(($(wc -l <acknowledged) + 5))
  change_site 'switch back'
  stop_clients
  check_quorum

  await get "$standby/api/v1/entries/$(tail -n 1 acknowledged | cut -d ' ' -f 1)"
  kubectl scale statefulset/replicated-log --replicas=0
  kubectl wait --for=delete pod -l app.kubernetes.io/name=replicated-log --timeout=2m
  change_site 'take over'
  start_clients
  kubectl scale statefulset/replicated-log --replicas=3
  await change_site rejoin
  rolled_out
  await change_site 'switch back' # cluster DNS may hide a new pod for 30 s
  has_role "$(node 0)" ACTIVE || fail "the first site is not active again"
  other_service=''
}

as_postgres() { env --chdir=/ setpriv --reuid postgres --regid postgres --clear-groups "$@" 3>&-; }
sql() { psql -XAtq -v ON_ERROR_STOP=1 "$1" -c "$2"; }
is_true() { [ "$(sql "$@")" = t ]; }

# PostgreSQL with TLS and passwords, only on the bridge of the pods. Writes the files that the README asks for.
start_database() {
  local address password
  address=$(ip -j -4 address show pods | jq -r '.[0].addr_info[0].local')
  password=$(openssl rand -hex 16)
  unset "${!PG@}"
  export PGPASSWORD=$password SHOP=postgresql://postgres@$address:5432/shop REPORTS=postgresql://postgres@$address:5432/reports
  mkdir $database_files
  echo "$password" >$database_files/password
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=database -addext "subjectAltName=IP:$address" \
    -keyout $database_files/key.pem | tee database-ca.pem >$database_files/cert.pem
  chown -R postgres $database_files
  as_postgres initdb --no-sync --no-locale -E UTF8 -A scram-sha-256 --pwfile $database_files/password $database_files/data
  echo "hostssl all all samenet scram-sha-256" >$database_files/data/pg_hba.conf
  as_postgres pg_ctl start -D $database_files/data -o "-h $address -k '' --ssl=on --ssl-cert-file=../cert.pem --ssl-key-file=../key.pem"
  psql -X -v ON_ERROR_STOP=1 "${SHOP%/*}/postgres" <<END
CREATE DATABASE shop;
CREATE DATABASE reports;
CREATE USER relay PASSWORD '$password';
CREATE USER copier PASSWORD '$password';
END
  manual PGHOST= | sed "s/^PGHOST=.*/PGHOST=$address/; s/^PGPASSWORD=.*/PGPASSWORD=$password/" >outbox.env
  sed 's/=shop/=reports/; s/=relay/=copier/' outbox.env >mirror.env
}

stop_database() { [ ! -e $database_files/data/postmaster.pid ] || as_postgres pg_ctl stop -D $database_files/data -m immediate; }

# Ten rows with the next numbers, in three streams.
insert_rows() {
  sql "$SHOP" "INSERT INTO outbox (stream, message) SELECT 'order-' || n % 3, '{\"number\":' || n || '}'
    FROM (SELECT nextval('numbers') AS n FROM generate_series(1, 10)) AS next"
}

insert_steadily() { until [ -e stop-rows ]; do insert_rows; sleep 0.5; done; }
last_number() { sql "$SHOP" 'SELECT last_value FROM numbers'; }
await_mirror() { await is_true "$REPORTS" "SELECT max((data ->> 'number')::int) >= $(last_number) FROM orders"; }

check_rows() {
  seq "$(last_number)" >inserted
  entries "$service/api/v1/entries?level=linearizable" | jq 'select(.stream // "" | startswith("order-")).message | fromjson.number' |
    diff inserted - || fail "the log does not have each row once and in order"
  sql "$REPORTS" "SELECT data ->> 'number' FROM orders ORDER BY log_offset" |
    diff inserted - || fail "the mirror does not have each row once and in order"
  echo "The log and the mirror have $(wc -l <inserted) rows"
}

outbox_container() { kubectl get pods -l app.kubernetes.io/name=replicated-log-outbox -o 'jsonpath={.items[*].status.containerStatuses[0].containerID}'; }

# Only the renewed token may write the stream refunds.
renew_token() {
  local container
  container=$(outbox_container)
  sql "$SHOP" "INSERT INTO outbox (stream, message) VALUES ('refunds', 'refunded')"
  await is_true "$SHOP" 'SELECT refused = 1 FROM outbox_status'
  cp renewed-outbox.token outbox.token
  follow 'for name in outbox'
  await is_true "$SHOP" "SELECT sent_at IS NOT NULL FROM outbox WHERE stream = 'refunds'"
  [[ -n $container && $(outbox_container) == "$container" ]] || fail "the outbox restarted for its new token"
}

start_outbox_and_mirror() {
  start_database
  follow 'kubectl exec .* outbox --print-schema'
  sql "$SHOP" 'GRANT SELECT, INSERT, UPDATE, DELETE ON outbox, outbox_state, outbox_lost TO relay; CREATE SEQUENCE numbers'
  sql "$REPORTS" 'GRANT SELECT, INSERT, UPDATE, DELETE ON orders, orders_state TO copier'
  mkdir -p kube/overlays/YOURS
  cat >kube/overlays/YOURS/kustomization.yaml <<END
resources: [../$running_overlay]
$(grep -o 'components: .*/outbox.*/mirror]' kube/README.md)
images: [{name: replicated-log, newName: localhost/replicated-log-lab, newTag: $(tag)}]
END
  follow 'for name in outbox'
}

stop_outbox_and_mirror() {
  kubectl scale deployment/replicated-log-{outbox,mirror} --replicas=0
  kubectl wait --for=delete pods -l "$both" --timeout=2m
}

containers() { kubectl get pods -l "$both" -o 'jsonpath={.items[*].status.containerStatuses[0].containerID}'; }

# The outbox and the mirror continue after a restore, with no command and no restart. Uses the log of the step start.
step_resume() {
  local before
  start_outbox_and_mirror
  insert_rows
  await_mirror
  before=$(containers)
  cp acknowledged backed-up
  back_up
  start_restore newest.backup
  insert_rows # while no node runs
  finish_restore
  insert_rows
  await_mirror
  check_rows
  [[ $(wc -w <<<"$before") == 2 && $(containers) == "$before" ]] || fail "the outbox or the mirror restarted"
  stop_outbox_and_mirror
  kubectl delete deployment/replicated-log-{outbox,mirror}
  stop_database
  rm -r $database_files
}

# Uses the log of the step start or secure.
step_database() {
  local inserter
  start_outbox_and_mirror
  rm -f stop-rows
  insert_steadily &
  inserter=$!
  await_mirror
  [ "$(kubectl delete pods -l "$both" -o name | wc -l)" = 2 ] || fail "did not delete two pods"
  await is_true "$REPORTS" "SELECT count(*) > $(last_number) FROM orders" # rows of the new pods
  touch stop-rows
  wait $inserter
  await_mirror
  check_rows
  [ $scheme = http ] || renew_token

  # With no pod left, only the jobs can send these rows and mend the mirror.
  stop_outbox_and_mirror
  insert_rows
  sql "$REPORTS" "DELETE FROM orders WHERE stream = 'order-1'"
  follow 'rjob outbox'
  follow 'rjob mirror'
  check_rows
}

exec 3>&1 >>steps.log 2>&1
trap 'touch stop stop-rows; stop_database' EXIT
trap '((BASH_SUBSHELL > 0)) || fail "$BASH_COMMAND: $(tail -n 1 steps.log)"' ERR
for step in "$@"; do
  echo "== $step"
  began=$SECONDS
  [[ $step == start || $step == bulk || $step == secure || $step == standby ]] || start_clients # these start their own
  "step_$step"
  stop_clients
  check_reads
  [[ $step == abort || $step == restore || $step == resume ]] || check_quorum # these stop all nodes
  check_members
  printf '%-8s ok in %3d s: %4d appends, none lost, longest pause %5d ms; %4d reads, none empty, %d failed\n' "$step" \
    $((SECONDS - began)) "$(wc -l <pauses)" "$(longest_pause_in_ms)" "$(wc -l <reads)" "$(grep -vc ' 200$' reads)" >&3
done
