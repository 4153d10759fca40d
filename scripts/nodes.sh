# shellcheck shell=bash disable=SC2034 # the variables are for the scripts that source it
# The nodes of a cluster, as the files under its directory describe them. Sourced by ../cluster and ../lab.
# Java reads paths with other than ASCII characters only in a UTF-8 locale; cron and systemd set none.
case ${LC_ALL:-${LC_CTYPE:-${LANG-}}} in *[Uu][Tt][Ff]*8) ;; *) export LC_ALL=C.UTF-8 ;; esac

project=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
cluster=${CLUSTER_DIRECTORY:-$project/target/cluster}
case $cluster in /*) ;; *) cluster=$PWD/$cluster ;; esac
runtime=$project/target/liberty/wlp
war=$runtime/usr/servers/replicated-log/apps/replicated-log.war
second='' # the numbers of the nodes of site2, which are among those of all nodes

die() { echo "${0##*/}: $*" >&2; exit 1; }
# Refuses an invalid command line.
refuse() { echo "${0##*/}: $*; ./${0##*/} help shows the commands" >&2; exit 2; }

# Refuses files that this user may not read; a running node would seem to be stopped.
require_readable() {
  local path
  for path in "$cluster" "$cluster"/settings "$cluster"/node[0-9]* "$cluster"/node[0-9]*/pid; do
    [ -e "$path" ] || continue
    [[ -r $path && (! -d $path || -x $path) ]] ||
      die "you may not read $path, which belongs to $(stat -c %U "$path"); run this as that user"
  done
}

has_settings() { require_readable; [ -f "$cluster/settings" ]; }

recall() {
  has_settings || die "there is no cluster; ./cluster up starts one"
  numbers=$(sed -n 's/^nodes=//p' "$cluster/settings")
  second=$(sed -n 's/^site2=//p' "$cluster/settings")
  base_port=$(sed -n 's/^base_port=//p' "$cluster/settings")
}

nodes() {
  local number
  for number in $numbers; do echo "node$number"; done
}

site_of() { if [[ " $second " == *" ${1#node} "* ]]; then echo site2; else echo site1; fi; }

nodes_of() {
  local node
  for node in $(nodes); do [ "$(site_of "$node")" != "$1" ] || echo "$node"; done
}

# of_process stat|args PID: the state or the command line of a process; nothing if it is hidden. Small images of Linux have no ps.
of_process() {
  if command -v ps >/dev/null; then
    ps -ww -p "$2" -o "$1="
  elif [ "$1" = stat ]; then
    sed 's/.*) //' "/proc/$2/stat"
  else
    tr '\0' ' ' <"/proc/$2/cmdline"
  fi
} 2>/dev/null

# is_alive PID: succeeds if the process exists. `kill -0` alone is not enough, because it fails for another user's process.
is_alive() {
  case $(of_process stat "$1") in
    Z*) # The first thread has ended. The last one closes the ports and releases the locks.
      local threads=("/proc/$1/task/"*)
      ((${#threads[@]} > 1))
      return
      ;;
    ?*) return 0 ;;
  esac
  kill -0 "$1" 2>/dev/null || [[ $(LC_ALL=C; kill -0 "$1" 2>&1) == *"not permitted"* ]] # some systems hide other users' processes
}

# owner_of PID: the name of the user who runs this process
owner_of() {
  local owner
  owner=$(ps -p "$1" -o user:32= 2>/dev/null)
  echo "${owner:-another user}"
}

# pid_of NODE: prints the process id of a running node. Ignores another process that has got the same id. The server may belong to
# another checkout.
pid_of() {
  local pid
  pid=$(cat "$cluster/$1/pid" 2>/dev/null) || return 0
  case $(of_process args "$pid") in
    */wlp/bin/*replicated-log*) echo "$pid" ;;
    *cluster\ up* | *cluster\ start* | *cluster\ add* | *cluster\ standby* | *cluster\ dev*) echo "$pid" ;; # started by launch; becomes the server
    '') ! is_alive "$pid" || echo "$pid" ;; # hidden from ps: perhaps a node
  esac
}

# Refuses while a node of this checkout runs: a build or a wipe changes its files, and a measurement would include it.
require_down() {
  require_readable
  local directory node pid
  for directory in "$cluster"/node[0-9]*; do
    node=${directory##*/}
    pid=$(pid_of "$node")
    [ -z "$pid" ] || die "$node is running (process $pid of $(owner_of "$pid")); ./cluster down first"
  done
}
