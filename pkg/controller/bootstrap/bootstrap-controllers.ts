import type { Informer } from '../../client/informer.ts';
import { keyOf } from '../../client/resource.ts';
import { configMaps, secrets } from '../../client/resources.ts';
import type { Secret } from '../../generated/types/core-v1.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { expiryLoop } from '../expiry-loop.ts';
import { ControllerLoop, enqueueChanges } from '../loop.ts';
import { bootstrapToken, bootstrapTokenType, expirationMs, signedClusterInfo } from './bootstrap-tokens.ts';
import { sameTyped } from '../../base/same-json.ts';

const tokenSecrets = { namespace: 'kube-system', fieldSelector: `type=${bootstrapTokenType}` };
const clusterInfo = 'kube-public/cluster-info';

function tokenInformer(context: ControllerContext): Informer<Secret> {
  return context.informers.informer(secrets, tokenSecrets);
}

/**
 * Signs kube-public/cluster-info with every bootstrap token, so that a joining node that knows only its token can
 * verify it.
 */
export const bootstrapSignerController: ControllerFactory = (context) => {
  const maps = context.informers.informer(configMaps, {
    namespace: 'kube-public',
    fieldSelector: 'metadata.name=cluster-info',
  });
  const tokens = tokenInformer(context);
  const loop = new ControllerLoop(context, {
    name: 'bootstrap-signer-controller',
    waitFor: [maps, tokens],
    reconcile: async (key, signal) => {
      const map = maps.get(key);
      if (map === undefined) return;
      const data = signedClusterInfo(
        map.data ?? {},
        tokens
          .list()
          .map(bootstrapToken)
          .filter((token) => token !== undefined),
        context.clock.nowMs(),
      );
      if (!sameTyped(data, map.data ?? {})) await context.client.update(configMaps, { ...map, data }, { signal });
    },
  });
  enqueueChanges(maps, loop.queue, keyOf);
  enqueueChanges(tokens, loop.queue, () => clusterInfo);
  return loop;
};

/** Removes bootstrap tokens that have expired. */
export const tokenCleanerController: ControllerFactory = (context) =>
  expiryLoop(context, tokenInformer(context), { name: 'token-cleaner-controller', expiresAtMs: expirationMs });
