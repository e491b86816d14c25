# shellcheck shell=bash
# Checks the docker driver on Podman, as the user $login. The caller provides cluster-checks.sh and image-checks.sh.

start_podman() {
  local is_rootless=true scope=--user
  if [ "${login:?}" = root ]; then is_rootless=false scope=--system; fi
  # Otherwise a user's socket would end with this login.
  as_user loginctl enable-linger
  as_user systemctl $scope start podman.socket
  as_user 'podman info --format "{{.Version.Version}} {{.Host.CgroupsVersion}} {{.Host.CgroupManager}} {{.Host.Security.Rootless}}"' |
    tee /dev/stderr | grep " v2 systemd $is_rootless$"
}

doctor_finds_podman() { as_user coxswain doctor --driver=docker | tee /dev/stderr | grep 'ok *container engine: .*Podman'; }

check_podman() { # check_podman CREATE-FLAGS
  step "Podman's service starts" start_podman
  step 'coxswain doctor finds it' doctor_finds_podman
  step 'podman load, of the node image' as_user podman load --input "${files:?}/node.tar"
  step "coxswain create --driver=docker $1" as_user coxswain create --offline --driver=docker "$1"
  check_cluster
  check_images podman
  step 'the cluster restarts, and nginx responds' restarts
  step 'coxswain delete' as_user coxswain delete
  step 'no container is left' no_container_is_left podman
}
