# shellcheck shell=sh
# Sourced by server.env, before the server's script changes to its output directory.

# Relative paths start at the directory of the command. The application resolves its data directory itself.
export COMMAND_DIRECTORY="$PWD"
[ -n "${REPLICATEDLOG_DATA_DIRECTORY-}" ] || unset REPLICATEDLOG_DATA_DIRECTORY

# An empty variable means the default, but it would override the one in server.xml.
for setting in HTTP_HOST HTTP_PORT HTTP_MAX_CONNECTIONS LOG_FORMAT LOG_LEVEL LOG_TRACE ACCESS_LOG; do
  eval "[ -n \"\${$setting-}\" ] || unset $setting"
done

# Other machines can connect only once an operator has decided how clients authenticate.
[ -z "${CLIENT_AUTHENTICATION-}" ] || export HTTP_HOST="${HTTP_HOST-*}"

# The server's script finds the version of Java beside its program, which fails if that is a wrapper, as on macOS.
if [ -z "${JAVA_HOME-}${JRE_HOME-}" ]; then
  JAVA_HOME=$(java -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java\.home = //p')
  export JAVA_HOME
fi

# absolute PATH [DIRECTORY…]: prints PATH from the first DIRECTORY that has it, else from the directory of the command.
# URLs and paths that begin with a variable of the server stay as they are.
absolute() (
  path=$1
  shift
  case $path in /* | '$'* | file:* | *://*) printf '%s\n' "$path" && exit ;; esac
  for directory in "$@"; do
    [ ! -e "$directory/$path" ] || { printf '%s\n' "$directory/$path" && exit; }
  done
  printf '%s\n' "$PWD/$path"
)

case $WLP_OUTPUT_DIR in
  /*) ;;
  *)
    # A log that an earlier release stored may lie under the relative output directory twice. It stays in use.
    twice=$WLP_OUTPUT_DIR/$SERVER_NAME/$WLP_OUTPUT_DIR
    if [ -e "$twice/$SERVER_NAME/data/identity" ]; then
      WLP_OUTPUT_DIR=$twice
      JVM_ARGS="-Dosgi.clean=true ${JVM_ARGS-}" # ServerCaches has not renewed this work area
    fi
    WLP_OUTPUT_DIR=$PWD/$WLP_OUTPUT_DIR
    ;;
esac
node_output=$WLP_OUTPUT_DIR/$SERVER_NAME

store() { absolute "$1" "$node_output" "$SERVER_CONFIG_DIR/resources/security" "$node_output/resources/security"; }

[ -z "${LOG_DIR-}" ] || LOG_DIR=$(absolute "$LOG_DIR")
[ -z "${TLS_KEY_STORE-}" ] || TLS_KEY_STORE=$(store "$TLS_KEY_STORE")
[ -z "${TLS_TRUST_STORE-}" ] || TLS_TRUST_STORE=$(store "$TLS_TRUST_STORE")
if [ -n "${TLS_CERTIFICATE_FILE-}" ]; then
  TLS_CERTIFICATE_FILE=$(absolute "$TLS_CERTIFICATE_FILE")
  [ -z "${TLS_KEY_FILE-}" ] || TLS_KEY_FILE=$(absolute "$TLS_KEY_FILE")
  [ -z "${TLS_AUTHORITIES_FILE-}" ] || TLS_AUTHORITIES_FILE=$(absolute "$TLS_AUTHORITIES_FILE")
  # The application converts the PEM files into these stores (PemStores). The directory protects them, not the password.
  export CONVERTED_STORES="$node_output/tls" KEY_STORE_TRIGGER=mbean TLS_KEY_STORE_PASSWORD=unused
  export TLS_KEY_STORE="$CONVERTED_STORES/node.p12" TLS_TRUST_STORE="$CONVERTED_STORES/trust.p12"
  mkdir -p "$CONVERTED_STORES" && chmod 700 "$CONVERTED_STORES"
  # The server opens its port only if the stores exist before the application starts. These bytes are an empty PKCS12 file.
  for converted in "$TLS_KEY_STORE" "$TLS_TRUST_STORE"; do
    # A store from the last run may be damaged. Other actions, such as "status", leave a running server's stores alone.
    case ${ACTION-} in run | start | debug) rm -rf "$converted" "$converted.new" ;; esac
    [ -s "$converted" ] ||
      printf '\060\026\002\001\003\060\021\006\011\052\206\110\206\367\015\001\007\001\240\004\004\002\060\000' >"$converted"
  done
fi
[ -z "${MP_JWT_VERIFY_PUBLICKEY_LOCATION-}" ] ||
  MP_JWT_VERIFY_PUBLICKEY_LOCATION=$(absolute "$MP_JWT_VERIFY_PUBLICKEY_LOCATION" "$node_output")
[ -z "${REPLICATEDLOG_REVOKED_FILE-}" ] ||
  REPLICATEDLOG_REVOKED_FILE=$(absolute "$REPLICATEDLOG_REVOKED_FILE" "$node_output")
[ -z "${MP_JWT_DECRYPT_KEY_LOCATION-}" ] ||
  MP_JWT_DECRYPT_KEY_LOCATION=$(absolute "$MP_JWT_DECRYPT_KEY_LOCATION" "$node_output")
[ -z "${VARIABLE_SOURCE_DIRS-}" ] || VARIABLE_SOURCE_DIRS=$(
  IFS=:
  set -f
  for directory in $VARIABLE_SOURCE_DIRS; do
    [ -z "$directory" ] || absolute "$directory" "$node_output"
  done | paste -s -d : -
)

# hide IDS: sends these messages of the server to trace.log instead of the console. bootstrap.properties reads the list.
hide() { HIDDEN_MESSAGES=$HIDDEN_MESSAGES,$1; }
export HIDDEN_MESSAGES=CWWKE0084I
hide CWMMH0052W,TRAS0018I,SRVE9103I,CWWKZ0136I,CWWKF0051I,CWWKF0053I,CWWKF1037I,SRVE0190E,SRVE0133E,CWMOT5100I
hide CWOWB1009W,SRVE0315E,RESTEASY002130
# The node itself names the cause when it rejects a certificate.
hide CWPKI0022E,CWPKI0311E,CWPKI0312E,CWPKI0428I,CWPKI0823E,CWPKI0824E,CWPKI0825E

# Only dev mode, whose application is a list of files, needs the server to watch for changes.
if [ -e "$SERVER_CONFIG_DIR/apps/replicated-log.war.xml" ]; then
  export LIBERTY_DEV_MODE=true
else
  # Liberty's routine notices, some of which dev mode waits for. CWWKF0011I stays, because scripts wait for it.
  hide CWWKE0002I,CWWKE0036I,CWWKE0085I,CWWKE1100I,CWWKE1101I,CWWKF0007I,CWWKF0008I,CWWKF0012I
  hide CWWKO0219I,CWWKO0220I,CWWKO1660I,CWWKT0016I,CWWKT0017I,CWWKZ0001I,CWWKZ0009I,CWWKZ0018I,CWPMI2003I,CWPMI2004I
  hide CWWKS0007I,CWWKS0008I,CWWKS0009I,CWWKS1123I,CWWKS1124I,CWWKS4103I,CWWKS4104A,CWWKS4105I,CWPKI0819I
  hide DYNA1001I,DYNA1056I,DYNA1071I
  export UPDATE_TRIGGER="${UPDATE_TRIGGER:-disabled}"
  # The server would close the application's archives after a moment, and then need a free descriptor to load a class.
  # These times are about ten years, in nanoseconds.
  JVM_ARGS="-Dzip.reaper.quick.pend.min=280000000000000000 -Dzip.reaper.quick.pend.max=290000000000000000 ${JVM_ARGS-}"
  JVM_ARGS="-Dzip.reaper.slow.pend.min=300000000000000000 -Dzip.reaper.slow.pend.max=310000000000000000 $JVM_ARGS"
fi

# Clients must not use up the file descriptors. The node keeps 1,024 for its libraries and its index, and an eighth for segments.
# A connection can take two, because a secondary forwards requests. The server applies its limit to each port.
# shellcheck disable=SC3045 # dash, bash and BusyBox have this option
descriptors=$(ulimit -H -n) # Java raises its soft limit to this one
case $descriptors in '' | *[!0-9]*) descriptors=10240 ;; esac # Java's own maximum on macOS
SAFE_CONNECTIONS=$(((descriptors - 1024 - descriptors / 8) / 2))
[ "${TLS-}" != on ] || [ "${HTTP_PORT:--1}" = -1 ] || SAFE_CONNECTIONS=$((SAFE_CONNECTIONS / 2))
export SAFE_CONNECTIONS=$((SAFE_CONNECTIONS < 64 ? 64 : SAFE_CONNECTIONS))
[ -n "${HTTP_MAX_CONNECTIONS-}" ] || export HAS_DEFAULT_CONNECTIONS=true
# The application reports a value that is not a number, or is above its maximum.
if [ "${HTTP_MAX_CONNECTIONS-25000}" -gt "$SAFE_CONNECTIONS" ] 2>/dev/null && [ "${HTTP_MAX_CONNECTIONS-0}" -le 1280000 ]; then
  export HTTP_MAX_CONNECTIONS="$SAFE_CONNECTIONS"
fi

# The server's agent inspects each class that is loaded, and no node needs it. The server's script has read this variable already.
# shellcheck disable=SC2034
[ -z "${WLP_SKIP_BOOTSTRAP_AGENT-1}" ] || JAVA_AGENT_QUOTED=

# The JDK's own security file wins over -Dsun.net.inetaddr.negative.ttl, and jvm.options cannot name a file beside itself.
# The server's script expands the variable.
JVM_ARGS="-Djava.security.properties=\"\$SERVER_CONFIG_DIR/dns.security\" ${JVM_ARGS-}"
JVM_ARGS="-XX:CompileCommandFile=\"\$SERVER_CONFIG_DIR/compiler.commands\" $JVM_ARGS"

# A request runs through so much code that the processor often misses its cache of page addresses. Huge pages avoid that.
# Java would warn if the system has none. On some ARM kernels they have 32 or 512 MiB, which would waste too much memory.
huge_pages=/sys/kernel/mm/transparent_hugepage
if grep -qsE '\[(always|madvise)]' $huge_pages/enabled && grep -qsx 2097152 $huge_pages/hpage_pmd_size; then
  # The option would override an operator's choice of pages. ZGC needs another kind, which most systems have turned off.
  case "$JVM_ARGS ${JAVA_TOOL_OPTIONS-} ${JDK_JAVA_OPTIONS-} ${_JAVA_OPTIONS-}" in
    *UseLargePages* | *UseTransparentHugePages* | *+UseZGC*) ;;
    *) JVM_ARGS="-XX:+UseTransparentHugePages $JVM_ARGS" ;;
  esac
fi

# A cached class keeps the path that its jar had in training (JDK-8376576), and the server looks for its files there.
# So that path is relative to the working directory, and leads through a link.
link_installation() {
  [ -z "${SERVER_WORKING_DIR-}" ] && mkdir -p "$node_output" && ln -sfn "$WLP_INSTALL_DIR" "$node_output/wlp" &&
    [ -L "$node_output/wlp" ] || return
  # shellcheck disable=SC2034 # for the server's script
  WLP_INSTALL_DIR_QUOTED=wlp
}

# The program that starts this server names its jar, beside which a cache may lie.
node_cache=
if [ -n "${NODE_JAR-}" ]; then
  # shellcheck source=src/main/liberty/config/aot-cache.sh
  . "$SERVER_CONFIG_DIR/aot-cache.sh"
  node_cache=$(aot_cache "$NODE_JAR" node "$JVM_ARGS")
  [ -n "$node_cache" ] || [ ! -e "${NODE_JAR%.jar}.node.aot" ] ||
    echo "The node starts without its AOT cache, which is stale, damaged or not trusted, or conflicts with an option of Java" >&2
fi
# Java would compile a node by the profiles of its training, and that code stays a sixth slower than code from the node's own load.
if [ -n "$node_cache" ] && link_installation; then
  JVM_ARGS="-XX:AOTCache=\"\$node_cache\" -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining $JVM_ARGS"
fi
case $JVM_ARGS in *-XX:AOTConfiguration=*) link_installation ;; esac

# Out of memory, OpenJ9 would dump messages and secrets into files that no erasure reaches. HotSpot ignores this variable.
no_dumps='-Xdump:heap:none -Xdump:java:none -Xdump:snap:none -Xdump:system:none'
export OPENJ9_JAVA_OPTIONS="$no_dumps ${OPENJ9_JAVA_OPTIONS:-${IBM_JAVA_OPTIONS-}}"

# Java refuses an operator's maximum that is below the minimum of jvm.options.
case $JVM_ARGS in *-XX:MaxHeapFreeRatio=*) JVM_ARGS="-XX:MinHeapFreeRatio=0 $JVM_ARGS" ;; esac

# Libraries of the server change the case of names by the rules of the language: in Turkish they find no variable with an I.
# The last option counts, and Java reads _JAVA_OPTIONS after all others.
english='-Duser.language=en -Duser.country=US'
JVM_ARGS="${JVM_ARGS-} $english"
[ -z "${_JAVA_OPTIONS-}" ] || _JAVA_OPTIONS="$_JAVA_OPTIONS $english"
