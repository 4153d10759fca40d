#!/usr/bin/env bash
# A real Kubernetes of one machine, to try manifests on. It lives in network, mount and process namespaces of its own, with no
# link to the machine's network, and changes no setting of the machine's kernel.
#
#   kubernetes.sh check [PROGRAM...]  fails, with the cause, if this machine cannot run it or lacks one of these programs
#   kubernetes.sh up                  starts it
#   kubernetes.sh load IMAGE.tar      imports an image, as `podman save` writes it; none can be pulled
#   kubernetes.sh run COMMAND...      runs a command inside, with KUBECONFIG set; names of Services resolve there
#   kubernetes.sh down                ends it and deletes its data
#
# KUBERNETES_WORK: a directory for all its files, which `up` creates and `down` deletes. Keep the path short: it has sockets.
# Needs root, cgroup v1, and on the PATH: etcd, coredns, kubectl and the programs of Kubernetes (conda-forge: etcd, coredns,
# kubernetes-server, kubernetes-node, kubernetes-client), and from Debian: containerd, runc, containernetworking-plugins,
# iptables, iproute2, procps, busybox-static, openssl. NetworkPolicies are accepted, but nothing enforces them.
set -euo pipefail

work=$(realpath -m "${KUBERNETES_WORK:?name a directory that does not exist yet, such as \$(mktemp -u)}")
cgroup=kubernetes-$(cksum <<<"$work" | cut -d ' ' -f 1) # the parent of all pods
node=10.244.0.1 services=10.96.0.0/16
export KUBECONFIG=$work/kubeconfig CONTAINERD_ADDRESS=$work/containerd.sock CONTAINERD_NAMESPACE=k8s.io
export KUBECACHEDIR=$work/cache KUBERC=off
unset {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY KUBERNETES_MASTER

# shellcheck source=scripts/namespaces.sh
. "$(dirname "$(realpath "$0")")/namespaces.sh"

isolate() {
  hostname node
  protect_kernel_settings
  mount -o remount,bind,ro /sys
  # The kubelet insists on these values, so it reads them from plain files.
  for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    install -D <(echo "${setting#*=}") "settings/${setting%=*}"
    mount --bind "settings/${setting%=*}" "/proc/sys/${setting%=*}"
  done
  # Some paths cannot be configured.
  mount -t tmpfs tmpfs /run
  mount --bind "$work/lib" /var/lib
  mount --bind "$work/log" /var/log
  printf 'nameserver %s\nsearch default.svc.cluster.local\noptions ndots:5\n' $node >resolv.conf
  mount --bind resolv.conf /etc/resolv.conf
  mount --make-rshared / # with the containers only: unshare has cut the ties to the machine
  ip link set lo up
  ip link add pods address 02:00:00:00:00:01 up type bridge
  ip address add $node/24 dev pods
  ip route add $services dev pods
  sysctl -q net.ipv4.ip_forward=1 net.bridge.bridge-nf-call-iptables=1
}

configure() {
  local token
  token=$(openssl rand -hex 16)
  echo "$token,admin,admin,system:masters" >tokens.csv
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=kubernetes -addext subjectAltName=IP:$node -keyout key.pem -out cert.pem
  kubectl config set-cluster local --server=https://$node:6443 --certificate-authority="$work/cert.pem"
  kubectl config set-credentials admin --token="$token"
  kubectl config set-context local --cluster=local --user=admin
  kubectl config use-context local
  cat >containerd.toml <<END
version = 2
root = "$work/containerd"
state = "$work/state"
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
grpc.address = "$CONTAINERD_ADDRESS"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "busybox:local"
restrict_oom_score_adj = true # lowering it takes a capability that root may lack
cni = { bin_dir = "/usr/lib/cni", conf_dir = "$work/cni" }
END
  cat >cni/pods.conflist <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "bridge", "bridge": "pods", "hairpinMode": true,
  "ipam": {"type": "host-local", "subnet": "${node%.*}.0/24", "routes": [{"dst": "$services"}]}}]}
END
  cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
containerRuntimeEndpoint: unix://$CONTAINERD_ADDRESS
volumePluginDir: $work/plugins
cgroupRoot: /$cgroup
clusterDNS: [$node]
clusterDomain: cluster.local
resolvConf: ""
oomScoreAdj: 0
maxOpenFiles: $(ulimit -Hn)
failSwapOn: false
imageGCHighThresholdPercent: 100 # an image that is deleted cannot be pulled again
evictionHard: {nodefs.available: 1Gi}
END
  # Answers are kept for 30 s, as in many clusters. There is no upstream.
  cat >Corefile <<END
. {
  bind $node
  kubernetes cluster.local in-addr.arpa {
    kubeconfig $KUBECONFIG
    ttl 30
  }
  cache 30
}
END
}

# busybox:local holds the namespaces of each pod, and does for a client.
make_busybox_image() (
  mkdir -p image/root/bin && cd image
  cp "$(command -v busybox)" root/bin/
  for name in $(busybox --list); do [ -e "root/bin/$name" ] || ln -s busybox "root/bin/$name"; done
  tar -C root -cf layer.tar .
  printf '{"os":"linux","architecture":"%s","config":{"Cmd":["/bin/sleep","inf"]},"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
    "$(dpkg --print-architecture)" "$(sha256sum layer.tar | cut -c 1-64)" >config.json
  echo '[{"Config":"config.json","RepoTags":["busybox:local"],"Layers":["layer.tar"]}]' >manifest.json
  tar -c manifest.json config.json layer.tar | ctr images import -
)

# Empty directories for claims without a class. Each is used once.
make_volumes() {
  for name in volume-{1..30}; do
    mkdir -p "volumes/$name"
    cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: $name}
spec:
  capacity: {storage: 100Gi}
  accessModes: [ReadWriteOnce]
  local: {path: $work/volumes/$name}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}
END
  done | kubectl create -f -
}

serve() {
  cd "$work"
  isolate
  configure
  start etcd --data-dir etcd --unsafe-no-fsync
  start containerd --config containerd.toml
  start kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address $node --service-cluster-ip-range $services \
    --tls-cert-file cert.pem --tls-private-key-file key.pem --token-auth-file tokens.csv --authorization-mode RBAC \
    --service-account-issuer kubernetes --service-account-key-file cert.pem --service-account-signing-key-file key.pem \
    --kubelet-preferred-address-types InternalIP
  await kubectl get --raw /readyz
  await ctr version
  make_busybox_image
  make_volumes
  start kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 --root-ca-file cert.pem \
    --service-account-private-key-file key.pem --flex-volume-plugin-dir "$work/plugins"
  start kube-scheduler --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0
  start kubelet --kubeconfig "$KUBECONFIG" --config kubelet.yaml --root-dir "$work/kubelet" --node-ip $node
  start kube-proxy --kubeconfig "$KUBECONFIG" --oom-score-adj 0 --conntrack-max-per-core 0 --conntrack-min 0 \
    --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
  start coredns -conf Corefile
  await kubectl wait --for condition=Ready node/node
  await kubectl get serviceaccount default
  touch ready
  wait
}

check() {
  local program missing=()
  for program in etcd coredns kubectl kubelet kube-{apiserver,controller-manager,scheduler,proxy} containerd ctr runc /usr/lib/cni/bridge \
    iptables ip sysctl pgrep busybox openssl unshare nsenter setsid dpkg "$@"; do
    command -v "$program" >/dev/null || missing+=("$program")
  done
  ((${#missing[@]} == 0)) || die "missing programs: ${missing[*]}; the head of scripts/kubernetes.sh names the packages"
  ((EUID == 0)) || die "the cluster needs root, for its namespaces"
  [ -d /sys/fs/cgroup/memory ] || die "the cluster needs cgroup v1; this machine has no /sys/fs/cgroup/memory"
}

up() {
  local hierarchy
  mkdir -m 700 "$work"
  mkdir "$work"/{cni,lib,log}
  for hierarchy in /sys/fs/cgroup/*/; do mkdir -p "$hierarchy$cgroup"; done
  launch
}

case ${1:-} in
  check) check "${@:2}" ;;
  up | down) "$1" ;;
  load) run ctr images import - <"${2:?load takes an image archive}" ;;
  run) run "${@:2}" ;;
  serve) [ $$ = 1 ] && serve ;;
  *) die "usage: kubernetes.sh check [PROGRAM...] | up | down | load IMAGE.tar | run COMMAND..." ;;
esac
