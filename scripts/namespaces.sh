# Shared by docker.sh and kubernetes.sh: runs the calling script's command `serve` as the first process of new namespaces. When that
# process ends, the kernel ends all others, and with them the mounts and the network.
# shellcheck shell=bash

: "${work:?the directory for all files}" "${cgroup:?the parent of all containers}"
namespaces=(--net --mount --uts --pid)

die() { echo "$*" >&2; exit 1; }

# The id of the first process inside, while the process that `launch` started lives.
first_process() {
  local parent
  parent=$(cat "$work/pid" 2>/dev/null) && grep -qsF "$work" "/proc/$parent/cmdline" && pgrep -P "$parent"
}

run() {
  local pid
  pid=$(first_process) || die "nothing runs in $work"
  nsenter --target "$pid" "${namespaces[@]}" env --chdir="$PWD" "$@"
}

# await COMMAND...: until it succeeds, for three minutes at most
await() {
  local deadline=$((SECONDS + 180))
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < deadline)) || die "gave up waiting for: $*; see $work/log"
    sleep 1
  done
}

start() { "$@" >"$work/log/$1.log" 2>&1 & }

# Container engines tune the kernel. Only the settings of this network namespace stay writable.
protect_kernel_settings() {
  mount --bind /proc/sys /proc/sys
  mount --bind /proc/sys/net /proc/sys/net
  mount -o remount,bind,ro /proc/sys
}

# Returns when `serve` has created the file "ready".
launch() {
  setsid unshare "${namespaces[@]}" --fork --kill-child --mount-proc "$BASH" "$(realpath "$0")" serve "$work" \
    </dev/null >"$work/log/up.log" 2>&1 &
  echo $! >"$work/pid"
  until [ -e "$work/ready" ]; do
    kill -0 $! 2>/dev/null || die "$(tail "$work"/log/*.log)"
    sleep 1
  done
}

down() {
  local pid
  [ -e "$work/pid" ] || die "\"up\" has not created $work"
  if pid=$(first_process); then
    kill -KILL "$pid"
    # A paused container ends only when it is thawed.
    find "/sys/fs/cgroup/freezer/$cgroup" -name freezer.state -exec sh -c 'echo THAWED >"$1"' sh {} \; 2>/dev/null || true
    await test ! -e "/proc/$pid"
  fi
  find /sys/fs/cgroup/*/"$cgroup" -depth -type d -delete 2>/dev/null || true
  rm -rf --one-file-system "$work"
}
