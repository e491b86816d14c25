import { ignoreCodes } from '../../client/client-error.ts';
import { pods } from '../../client/resources.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { Component } from '../control-plane/static-pods.ts';
import type { UpgradeContext } from './upgrade-context.ts';

/** Returns the object with which this node's kubelet shows a component, or undefined if it runs none. */
export function mirrorPod(component: Component, { session, node }: UpgradeContext): Promise<Pod | undefined> {
  const name = `${component}-${node.nodeName}`;
  return session.client.get(pods, { namespace: 'kube-system', name }).catch(ignoreCodes('notFound'));
}
