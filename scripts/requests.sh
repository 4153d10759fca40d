# shellcheck shell=bash disable=SC2154 # nodes.sh has the other variables
# The URLs of the nodes, and requests to them. Sourced by ../cluster after nodes.sh.
host=${HTTP_HOST:-127.0.0.1} # where nodes listen
at=$host                     # where they are reached
case $at in '*' | 0.0.0.0 | localhost) at=127.0.0.1 ;; esac
in_url=$at
case $at in *:*) in_url=[$at] ;; esac # IPv6

answer_seconds=5     # for one answer
patience_seconds=120 # for requests that are repeated

port_of() { echo $((base_port + ${1#node} - 1)); }

# url_of PORT: the URL of the node with this HTTP port
url_of() { if [ "${TLS-off}" = on ]; then echo "https://$in_url:$(($1 + 1000))"; else echo "http://$in_url:$1"; fi; }

# urls_of NODE…: comma-separated
urls_of() {
  local node urls=
  for node in "$@"; do urls+=${urls:+,}$(url_of "$(port_of "$node")"); done
  echo "$urls"
}

# node_at URL: the node with this URL; nothing if there is none
node_at() {
  local node
  for node in $(nodes); do [ "$(urls_of "$node")" != "$1" ] || echo "$node"; done
}

port_is_open() { (exec 3<>"/dev/tcp/$at/$1") 2>/dev/null; }

# get PORT PATH: the answer's status line, headers and body. The token is no argument, because other users can see those.
get() {
  curl -q --silent --include --globoff --noproxy '*' --max-time "$answer_seconds" --config - "http://$in_url:$1$2" \
    <<<"${TOKEN:+header = \"Authorization: Bearer $TOKEN\"}"
}

# storage_failure PORT: the failure of the node's storage, if any: the only field named "reason" in /health/ready
storage_failure() { get "$1" /health/ready | sed -nE 's/.*"reason":"(([^"\\]|\\.)*)".*/\1/p'; }

is_ready() { get "$1" /health/ready | head -n 1 | grep -q ' 200 '; }

# field NAME: the value of the first member of this name in the JSON on standard input; enough for numbers and plain text
field() { grep -oE "\"$1\":(\"[^\"]*\"|[^\",}]*)" | head -n 1 | sed 's/^[^:]*://; s/"//g'; }

# site_field NAME: what the state of a node on standard input says about its own site; nothing without a second one
site_field() { grep -o '"site":{.*' | sed 's/"other":\[.*//' | field "$1"; }

# acknowledged NODE: the offset up to which the node matches the primary, from the primary's state on standard input
acknowledged() { sed 's/.*"secondaries"://' | tr '{' '\n' | grep -F "\"url\":\"$(urls_of "$1")\"" | field acknowledged; }

# changes: the changes of the primary, from the state of a node on standard input: "TIME EPOCH URL", the newest first. Without a
# primary there is no URL.
changes() {
  grep -o '{"at":"[^}]*"epoch"[^}]*}' | sed 's/{"at":"\([^"]*\)","epoch":\([0-9]*\)\(,"primary":"\([^"]*\)"\)*}/\1 \2 \4/'
}

# is_passive: succeeds if the state on standard input is of a standby or fenced site, whose last primary is not that of the log
is_passive() { [[ $(site_field role) =~ STANDBY|FENCED ]]; }

# newest_state: the state of the node that knows the latest epoch, and in it the latest change; the primary itself knows best since when
# it leads. Nothing if no node of the active site answers.
newest_state() {
  local node answer since epoch url rank newest='' state=''
  for node in $(nodes); do
    [ -n "$(pid_of "$node")" ] || continue
    answer=$(get "$(port_of "$node")" /api/v1/cluster)
    ! is_passive <<<"$answer" || continue
    read -r since epoch url <<<"$(changes <<<"$answer" | head -n 1)"
    rank=$(printf '%020d' "$epoch")/$([ "$(field role <<<"$answer")" = PRIMARY ] && echo 1 || echo 0)/$since
    [[ -z $since || $rank < $newest ]] || newest=$rank state=$answer
  done
  echo "$state"
}

# leader: the current or last known primary
leader() {
  local url
  url=$(newest_state | changes | awk 'NF == 3 { print $3; exit }')
  [ -z "$url" ] || node_at "$url"
}

# waits_for WHAT: prints what a command waits for, every 10 s. The caller keeps the time of the next line in "told".
waits_for() {
  ((SECONDS >= told)) || return 0
  told=$((SECONDS + 10))
  echo "Waiting: $1" >&2
}

# running [NODE]: the plain URLs of the running nodes, comma-separated; that of NODE is the last
running() {
  local node
  for node in $(nodes | grep -vx -- "${1-}") ${1-}; do
    [ -z "$(pid_of "$node")" ] || echo "http://$in_url:$(port_of "$node")"
  done | paste -sd , -
}

# program ARGUMENT…: runs replicated-log from the classes of the build
program() { run_class Main "$@"; }

# run_class NAME ARGUMENT…: runs a class below the package of the commands
run_class() {
  LC_ALL=C.UTF-8 LANGUAGE=en REPLICATEDLOG_TOKEN=${TOKEN-} "${JAVA_HOME:+$JAVA_HOME/bin/}java" -XX:TieredStopAtLevel=1 \
    -cp "$project/target/commands:$project/target/commands/lib/*" "io.replicatedlog.cli.$1" "${@:2}"
}

# change NODE COMMAND…: runs a command of the program about NODE. Sets "why" if it fails.
change() {
  why=$(program "${@:2}" --url "$(running "$1")" --timeout "$patience_seconds" "$(urls_of "$1")" 2>&1) && return
  why=${why#replicated-log: }
  return 1
}

# wants_token NODE: succeeds if the node refuses requests without a token
wants_token() { get "$(port_of "$1")" /api/v1/cluster | head -n 1 | grep -q ' 40[13] '; }

# leading_state: the state of the primary; fails if no primary accepts appends
leading_state() {
  local node answer
  for node in $(nodes); do
    answer=$(get "$(port_of "$node")" /api/v1/cluster)
    if [ "$(field role <<<"$answer")/$(field mode <<<"$answer")" = PRIMARY/READ_WRITE ]; then
      echo "$answer"
      return
    fi
  done
  return 1
}
