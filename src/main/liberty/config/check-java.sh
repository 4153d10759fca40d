# shellcheck shell=sh
# Run with sh after the server has ended with status 1. Ends with 78 if Java refuses its options, and else with 1.

options=$(dirname "$0")/jvm.options
eval "set -- ${JVM_ARGS-}"
why=$("${JAVA_HOME:+$JAVA_HOME/bin/}java" "@$options" "$@" -version 2>&1) && exit 1
echo "Node stops, its configuration is wrong: Java refuses JVM_ARGS or its other options: $(echo "$why" | head -n 2 | tr '\n' ' ')"
exit 78
