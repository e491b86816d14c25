#!/bin/bash
# build-node.sh CACHE BUNDLE CONTAINERD NAME INPUTS INDEX IMAGE-SETTINGS   Makes CACHE/node.tar for "docker load": the image NAME, which is one node of a cluster. It holds the programs of
# this machine (Debian or Ubuntu), the bundle, and the containerd root CONTAINERD with its images. INPUTS becomes its label. INDEX is the index.json of those
# images, IMAGE-SETTINGS the text that tells the kubelet which are built in. Reads containerd's settings from its input. Needs no image registry.
set -euo pipefail
umask 022
cache=$(readlink -f "$1") bundle=$(readlink -f "$2") containerd=$(readlink -f "$3") name=$4 inputs=$5 index=$(readlink -f "$6") image_settings=$7
cd "$(dirname "$(readlink -f "$0")")"
layout=$cache/node; rm -rf "$layout"; mkdir -p "$layout"
work=$(mktemp -d "$cache/.node.XXXXXX"); trap 'rm -rf "$work"' EXIT

programs=$work/programs
copy() { # copy PROGRAM...: with the libraries that they load, under the same paths
  local program library
  for program in "$@"; do
    program=$(command -v "$program"); install -D "$(readlink -f "$program")" "$programs/usr/bin/$(basename "$program")"
    { ldd "$program" 2> /dev/null | grep -o '/[^ ]*' || true; } | while read -r library; do
      install -D "$(readlink -f "$library")" "$programs/usr${library#/usr}"
    done
  done
}
copy bash tar mount umount findmnt nsenter setsid containerd containerd-shim-runc-v2 ctr runc tini-static curl kubectl openssl
if command -v crun > /dev/null; then copy crun; fi
mkdir -p "$programs/opt/cni/bin"; cp /usr/lib/cni/{bandwidth,bridge,host-local,loopback,portmap} "$programs/opt/cni/bin/"

own=$work/own
install -D boot.sh -t "$own/usr/lib/coxswain/"; install ../supervise.sh ../cgroups.sh "$own/usr/lib/coxswain/"
install -D -m644 "$bundle" "$own/usr/local/lib/coxswain/coxswain.cjs"; install -D ../../images/coxswain.sh "$own/usr/local/bin/coxswain"
if [ -d "${bundle%.cjs}" ]; then
  install -D -m644 -t "$own/usr/local/lib/coxswain/coxswain" "${bundle%.cjs}"/*
  . ../../images/compiled-code.sh; compile_again "$own/usr/local/lib/coxswain/coxswain"
fi
for program in kubeadm kubelet crictl etcdctl etcdutl; do printf '#!/bin/sh\nexec coxswain %s "$@"\n' $program > "$own/usr/local/bin/$program"; chmod 755 "$own/usr/local/bin/$program"; done
mkdir -p "$own"/etc/{containerd/certs.d,cni/net.d,kubernetes} "$own"/var/{log/pods,lib/kubelet,lib/cni}
cat > "$own/etc/containerd/config.toml"
install -m644 "$index" "$own/usr/lib/coxswain/index.json"; install -D -m644 /dev/stdin "$own/etc/coxswain/images.json" <<< "$image_settings"
# Mozilla's CAs, as Node.js has them. The driver and the Testcontainers module replace them with the host's.
mkdir -p "$own/etc/ssl/certs"; node -p 'tls.rootCertificates.join("\n")' > "$own/etc/ssl/certs/ca-certificates.crt"
# First this machine's own registry, if one listens, and then the one that the image names.
install -D -m644 /dev/stdin "$own/etc/containerd/certs.d/_default/hosts.toml" <<< $'[host."http://127.0.0.1:5000"]\n  capabilities = ["pull", "resolve"]'

# Files in images keep their owners and modes.
tar --sort=name --mtime=@0 --numeric-owner --transform 'flags=rhS;s,^[.],usr/lib/coxswain/containerd,' -C "$containerd" -cf "$work/images.tar" .
jq -n --arg inputs "$inputs" '{"Labels":{"io.coxswain.inputs":$inputs},"Entrypoint":["tini-static","-g","--","/usr/lib/coxswain/boot.sh"],"Cmd":["cluster"],"Volumes":{"/var/lib/containerd":{}},"ExposedPorts":{"6443/tcp":{},"6444/tcp":{}},"StopSignal":"SIGTERM","Env":["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin","KUBECONFIG=/etc/kubernetes/admin.conf"]}' > "$work/config.json"
manifest=$(../../images/add-image.sh "$layout" "$work/config.json" "$cache/coxswain-base.tar.gz" "$programs" "$work/images.tar" "$own" -- "docker.io/$name")
jq -c --arg name "$name" '[{Config:"blobs/sha256/\(.config.digest[7:])",RepoTags:[$name],Layers:[.layers[].digest|"blobs/sha256/\(.[7:])"]}]' "$layout/blobs/sha256/${manifest#*:}" > "$layout/manifest.json"
tar -C "$layout" -cf "$cache/node.tar.new" manifest.json blobs; mv "$cache/node.tar.new" "$cache/node.tar"; rm -rf "$layout"
