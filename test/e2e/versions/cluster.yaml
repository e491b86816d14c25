kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
featureGates:
  DRANodeAllocatableResources: true
networking:
  kubeProxyMode: nftables
kubeadmConfigPatches:
  - |
    kind: KubeletConfiguration
    defaultPodSysctls: {net.ipv4.tcp_keepalive_time: "601"}
    serverCertificateKeyAlgorithm: ECDSA-P384
    clientCertificateKeyAlgorithm: RSA-2048
    memoryThrottlingFactor: 0.9
    memoryReservationPolicy: TieredReservation
  - |
    kind: KubeProxyConfiguration
    nodePortAddresses: [primary, localhost]
