# shellcheck shell=dash
# Runs a chained CNI plugin only if the pod has asked for what it does. The scripts beside this file have the plugins'
# names, and a quick node's containerd finds them before those in /opt/cni/bin.
#
# This is shell because it must start faster than the plugin, which is written in Go.

# run_if_needed PLUGIN CAPABILITY
run_if_needed() {
  local config='' line result
  while IFS= read -r line || [ -n "$line" ]; do config=${config:+$config
}$line; done
  # The runtime sorts the keys, and adds "runtimeConfig" for a pod that uses the capability. Any other form of the
  # configuration, such as one that the user has edited, goes to the plugin.
  local head='{"capabilities":{"'$2'":true},"cniVersion":"0.4.0","name":"coxswain",'
  local tail='"type":"'$1'"}'
  case $CNI_COMMAND:$config in
    *'"runtimeConfig"'*) ;;
    "ADD:$head"'"prevResult":{'*"},$tail")
      result=${config#*'"prevResult":'}
      printf '%s\n' "${result%",$tail"}"
      exit
      ;;
    # The runtime deletes a pod's network twice, the second time without a previous result.
    "DEL:$head"*"$tail") exit 0 ;;
  esac
  exec "${CNI_PATH##*:}/$1" << END
$config
END
}
