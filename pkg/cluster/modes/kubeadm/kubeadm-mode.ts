import { changeKubeadmVersion, runningKubeadmVersion } from '../upgrade/change-version.ts';
import { runsOtherBuild, upgradeNodes } from '../upgrade/upgrade.ts';
import type { ClusterMode } from '../mode.ts';
import { KubeadmBootstrap } from './kubeadm-bootstrap.ts';

/** The control plane runs in static pods, and etcd stores the objects. */
export const kubeadmMode: ClusterMode = {
  earlyKeyCount: 14,
  bootstrap: (options, booted) => new KubeadmBootstrap(options, booted),
  runningVersion: runningKubeadmVersion,
  startingVersion: ({ from }) => from,
  applyVersion: changeKubeadmVersion,
  runsOtherBuild,
  upgradeComponents: upgradeNodes,
};
