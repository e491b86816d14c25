apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
bootstrapTokens:
- token: abcdef.0123456789abcdef
localAPIEndpoint:
  advertiseAddress: 192.0.2.10
nodeRegistration:
  name: control
  criSocket: unix:///run/containerd/containerd.sock
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.34.3
controlPlaneEndpoint: 192.0.2.10:6443
networking:
  podSubnet: 10.244.0.0/16
scheduler:
  extraArgs:
  - {name: v, value: '2'}
  extraEnvs:
  - {name: TZ, value: UTC}
  - {name: GOGC, value: '50'}
  extraVolumes:
  - {name: config, hostPath: /etc/scheduler, mountPath: /config, readOnly: true, pathType: Directory}
