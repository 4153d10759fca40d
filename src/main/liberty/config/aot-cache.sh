# shellcheck shell=sh
# aot_checksums JAR CACHE: one line that changes with either file. The end of a jar lists the checksums of all its entries.
# Java exits if the objects in a cache are damaged, and some of its releases run the cached classes of a replaced jar.
aot_checksums() { echo "$(tail -c 4000000 "$1" | cksum) $(cksum <"$2")"; }

# aot_cache JAR node|commands [OPTIONS]: prints the path of the cache that "replicated-log train" has made, if Java may use it
# beside these options. Java itself rejects the cache of another Java.
aot_cache() (
  # Java would not start with both a cache and one of these, or with a file of options that has one.
  case " ${3-} ${JAVA_TOOL_OPTIONS-} ${JDK_JAVA_OPTIONS-} ${_JAVA_OPTIONS-}" in
    *-Xshare* | *-XX:Shared* | *-XX:AOT* | *DumpLoadedClassList* | *ArchiveClassesAtExit* | *DynamicDumpInfo* | *AutoCreateShared*) exit ;;
    *' @'* | *' "@'* | *-XX:VMOptionsFile* | *-XX:Flags*) exit ;;
  esac
  jar=$(readlink -f "$1") || exit 0
  cache=${jar%.jar}.$2.aot
  # A cache contains code, so only those who could replace the jar may be able to change it.
  # shellcheck disable=SC2012 # stat has other options on macOS
  owner=$(ls -ln "$jar" | awk '{ print $3; exit }')
  [ -n "$(find "$cache" -prune -type f \( -user 0 -o -user "$owner" \) ! -perm -020 ! -perm -002)" ] || exit 0
  [ -f "$cache.cksum" ] && read -r made <"$cache.cksum" && [ "$(aot_checksums "$jar" "$cache")" = "$made" ] || exit 0
  printf '%s\n' "$cache"
) 2>/dev/null
