name: Coxswain cluster
description: Create a Kubernetes cluster with Coxswain. It takes the inputs of helm/kind-action.
branding:
  color: blue
  icon: anchor
inputs:
  version:
    description: Accepted without effect. The action's own version selects the version of Coxswain.
  config:
    description: The path of a kind config file.
  kubeconfig:
    description: The kubeconfig file to write, instead of $KUBECONFIG or ~/.kube/config.
  node_image:
    description: A node image of kind. Its tag selects the Kubernetes version, which Coxswain must support.
  cluster_name:
    description: The name of the cluster.
    default: chart-testing
  wait:
    description: Accepted without effect. The action always waits until the nodes are Ready.
  verbosity:
    description: Accepted without effect.
  kubectl_version:
    description: The version of kubectl to put on the PATH. By default, it is that of the cluster.
  registry:
    description: Whether to start a local registry without TLS.
    default: 'false'
  registry_image:
    description: The image of the registry.
    default: registry:2
  registry_name:
    description: The name of the registry's container, which is also its host name.
    default: kind-registry
  registry_port:
    description: The port of the registry.
    default: '5000'
  registry_enable_delete:
    description: Whether the registry allows deleting images.
    default: 'false'
  install_only:
    description: Whether to only prepare the runner and install the commands, without creating a cluster.
    default: 'false'
  ignore_failed_clean:
    description: Whether the job succeeds if the cluster cannot be deleted afterwards.
    default: 'false'
  cloud_provider:
    description: Whether LoadBalancer Services get addresses, which the runner can reach.
    default: 'false'
  docker_command:
    description: Whether to install a docker command whose exec, cp, stop and other commands act on nodes too.
    default: 'true'
  fast_timers:
    description: Whether the job's clusters shorten back-offs, the delays of probes, and unused grace periods.
    default: 'false'
  prepare:
    description: Bash commands that set the new cluster up. They do not run if the cluster is restored from the cache.
  cache_key:
    description: Caches the cluster after `prepare`. Include a hash of everything that those commands install.
outputs:
  LOCAL_REGISTRY:
    description: The address of the registry, as NAME:PORT.
  cache_hit:
    description: Whether the cluster was restored from the cache.
runs:
  using: node24
  main: main.mjs
  post: post.mjs
