/** The demo must work on any host, so its new cluster gets the substitutes that other clusters get only on request. */
import { isOfflineEnvironment } from '../model/config/cluster-settings.ts';
import { lastArg } from '../model/config/component-settings.ts';
import { type ClusterSpec, hasSetting } from '../model/settings/cluster-spec.ts';
import type { Environment } from '../host/host-user.ts';
import { isRoot, mappableRanges } from '../host/user-namespace.ts';
import { isDigest } from '../images/oci/oci.ts';
import { resolveTag } from '../images/outbound/registry-digest.ts';

/** The image of deploy/demo/nginx-deployment.yaml. */
const demoImage = 'docker.io/library/nginx:1.26';
const lookupMsMax = 15_000;

export interface DemoSettingsHost {
  readonly env: Environment;
  readonly print: (line: string) => void;
}

async function canPullDemoImage({ mirrors = [], caFiles = [] }: ClusterSpec, env: Environment): Promise<boolean> {
  const network = { offline: false, mirrors, caFiles };
  return isDigest(await resolveTag(demoImage, { network, env }, lookupMsMax));
}

function lacksSubordinateIds(): boolean {
  return process.platform === 'linux' && !isRoot() && mappableRanges() === undefined;
}

/** Adds what the demo needs on this host to the user's settings, and says so. */
export async function demoSettings(spec: ClusterSpec, { env, print }: DemoSettingsHost): Promise<ClusterSpec> {
  if (spec.driver !== undefined && !hasSetting(spec, 'offline')) return spec;
  if (spec.offline ?? isOfflineEnvironment(env)) return spec;
  if (spec.offline === undefined && !(await canPullDemoImage(spec, env))) {
    print("This host cannot pull nginx, so the demo's cluster gets --offline and uses the built-in image.");
    return { ...spec, offline: true };
  }
  const hasChosen = (spec.substituteRoot ?? lastArg(spec, 'kubelet', 'substitute-root')) !== undefined;
  if (hasChosen || !lacksSubordinateIds()) return spec;
  print("Your user has no subordinate IDs, so the demo's cluster gets --substitute-root.");
  print('On a node with one ID, every container then runs as root, whatever user it asks for.');
  return { ...spec, substituteRoot: true };
}
