# shellcheck shell=bash
# Loads and builds an image, and runs each in a pod. The caller provides steps.sh, and the functions as_user and kubectl.
# $files is a directory of the guest with the outputs of write_image_archive and, in "buildkit", of fetchBuildKit.

loaded_image=example.com/loaded:1

# Writes an archive like that of "docker save", whose layer no cluster has.
write_image_archive() { # write_image_archive DIR STATIC-BUSYBOX GOARCH
  local parts=$1/parts digest
  install -D "$2" "$parts/layer/busybox"
  echo loaded > "$parts/layer/message"
  tar -cf "$parts/layer.tar" -C "$parts/layer" busybox message
  read -r digest _ < <(sha256sum "$parts/layer.tar")
  cat > "$parts/config.json" << END
{ "os": "linux", "architecture": "$3", "config": { "Cmd": ["/busybox", "cat", "/message"] },
  "rootfs": { "type": "layers", "diff_ids": ["sha256:$digest"] } }
END
  echo "[{ \"Config\": \"config.json\", \"RepoTags\": [\"$loaded_image\"], \"Layers\": [\"layer.tar\"] }]" > "$parts/manifest.json"
  tar -cf "$1/loaded.tar" -C "$parts" manifest.json config.json layer.tar
  rm -r "$parts"
}

pod_prints() { # pod_prints NAME IMAGE TEXT
  kubectl run "$1" "--image=$2" --image-pull-policy=Never --restart=Never
  kubectl wait "pod/$1" --for='jsonpath={.status.phase}=Succeeded' --timeout=10m || { kubectl describe "pod/$1"; return 1; }
  kubectl logs "$1" | tee /dev/stderr | grep -x "$3"
  kubectl delete pod "$1" --wait=false
}

loads_image() { # loads_image [ENGINE]
  if [ $# = 0 ]; then
    as_user coxswain load "${files:?}/loaded.tar"
  else
    as_user "$1 load --input $files/loaded.tar && coxswain load $loaded_image"
  fi
  pod_prints loaded $loaded_image loaded
}

# The guest cannot download BuildKit, so the cluster gets a copy in its cache.
provide_buildkit() { # provide_buildkit [ENGINE]
  local unpack='cd "$0"/clusters/*/"$1" && mkdir -p builder/programs && tar -x --no-same-owner -C builder/programs'
  if [ $# = 0 ]; then
    as_user "tar -c -C $files/buildkit . | sh -c '$unpack' ~/.local/state/coxswain cache"
  else
    as_user "tar -c -C $files/buildkit . | $1 exec --interactive \$($1 ps --quiet) sh -c '$unpack' /coxswain state/cache"
  fi
}

built_image_runs() { pod_prints built built:1 "built on $(as_user uname -m)"; }

builds_image() { # builds_image [ENGINE]
  provide_buildkit "$@"
  as_user 'mkdir -p context && printf "built on " > context/message && coxswain image build --tag built:1 --file - context' << 'END'
FROM busybox
COPY message /
RUN uname -m >> /message
CMD ["cat", "/message"]
END
  built_image_runs
}

check_images() { # check_images [ENGINE]
  step "coxswain load, from ${1:-an archive}" loads_image "$@"
  step 'coxswain image build' builds_image "$@"
}
