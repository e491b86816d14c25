import { sha256 } from '../../base/digest.ts';
import { certificatesApiVersion, clusterTrustBundles } from '../../client/certificate-resources.ts';
import { readOrUndefined } from '../../client/client-error.ts';
import { tryEach } from '../../client/try-each.ts';
import type { ControllerFactory } from '../contracts.ts';
import { ControllerLoop, enqueueChanges } from '../loop.ts';

const signerName = 'kubernetes.io/kube-apiserver-serving';

/**
 * Publishes the API server's CA as a ClusterTrustBundle, and deletes the signer's other bundles. The name contains a
 * hash of the CA, so a new CA is published before the old one is removed.
 */
export const trustBundlePublisher =
  (caPem: string): ControllerFactory =>
  (context) => {
    const { client, features } = context;
    const resource = clusterTrustBundles(features);
    const bundles = context.informers.informer(resource, { fieldSelector: `spec.signerName=${signerName}` });
    const name = `${signerName.replace('/', ':')}:${sha256(caPem).toString('hex', 0, 12)}`;
    const spec = { signerName, trustBundle: caPem };
    const loop = new ControllerLoop(context, {
      name: 'kube-apiserver-serving-clustertrustbundle-publisher-controller',
      waitFor: [bundles],
      reconcile: async (_key, signal) => {
        const current = bundles.get(name);
        const apiVersion = certificatesApiVersion(features);
        if (current === undefined)
          await client.create(
            resource,
            { apiVersion, kind: 'ClusterTrustBundle', metadata: { name }, spec },
            { signal },
          );
        else if (current.spec.trustBundle !== caPem) await client.update(resource, { ...current, spec }, { signal });
        await tryEach(
          bundles.list().filter((bundle) => bundle.metadata.name !== name),
          ({ metadata }) =>
            readOrUndefined(
              client.delete(resource, { name: metadata.name }, { preconditions: { uid: metadata.uid } }, { signal }),
            ),
        );
      },
    });
    enqueueChanges(bundles, loop.queue, () => name);
    loop.queue.add(name);
    return loop;
  };
